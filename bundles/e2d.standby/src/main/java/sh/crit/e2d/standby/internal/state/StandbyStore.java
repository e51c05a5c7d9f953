package sh.crit.e2d.standby.internal.state;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.spi.storage.Condition;

/**
 * Reads and writes the succession records and heartbeats in backup stores. Each call returns within
 * its timeout, however slow the store is. Thread-safe.
 *
 * @param limit the timeout of each call
 */
public record StandbyStore(
    Supplier<Optional<Replication>> service, Timer timer, Supplier<Instant> clock, Duration limit) {

  private static final String RECORD = "succession.json";
  private static final String HEARTBEAT = "heartbeat.json";

  /** A request to a backup store. */
  public interface Call<T> {
    T run() throws E2dException;
  }

  /** Runs calls with a timeout. */
  public interface Timer {
    /** Runs the call, and throws UNREACHABLE on timeout. The call may still take effect. */
    public <T> T within(Duration limit, String url, Call<T> call) throws E2dException;
  }

  /**
   * A succession record as it was read from a store.
   *
   * @param unchanged a write condition that holds as long as nobody has written the record since
   */
  public record Read(String url, Succession record, Condition unchanged) {}

  public StandbyStore within(Duration other) {
    return new StandbyStore(service, timer, clock, other);
  }

  /** See {@link Replication#users}. */
  public Replication.Users users(String url) throws E2dException {
    return call(url, () -> replication().users(url));
  }

  /** Returns the version of the local member's etcd users, which grows whenever they change. */
  public long ownUsers() throws E2dException {
    long version = replication().ownUsers();
    if (version == 0) {
      throw new E2dException(
          ErrorCode.FAILED,
          "standby.users",
          "",
          "the users of this standby cannot be read from etcd's database");
    }
    return version;
  }

  public Replication replication() throws E2dException {
    return service
        .get()
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.FAILED,
                "standby.store",
                "snapshot.file",
                "snapshot.file is not set, or the bundle e2d.snapshot has not started yet"));
  }

  public <T> T call(String url, Call<T> call) throws E2dException {
    return timer.within(limit, url, call);
  }

  public Read read(String url) throws E2dException {
    Optional<Replication.Note> note = call(url, () -> replication().read(url, RECORD));
    return new Read(
        url,
        content(url, RECORD, note, Succession.class).orElse(Succession.NONE),
        note.map(n -> new Condition(false, Optional.of(n.version()))).orElse(Condition.ABSENT));
  }

  /**
   * Replaces a succession record.
   *
   * @return the written record, with its new serial
   * @throws E2dException PRECONDITION_FAILED if the record has been written since it was read
   */
  public Succession replace(Read read, Succession next) throws E2dException {
    Succession numbered = next.numbered(clock.get());
    write(read.url(), RECORD, numbered, read.unchanged());
    return numbered;
  }

  /** Returns the last heartbeat if it is from the given cluster, and otherwise NONE. */
  public Heartbeat heartbeat(String url, long clusterId) throws E2dException {
    Heartbeat last = heartbeat(url);
    return last.isOf(clusterId) ? last : Heartbeat.NONE;
  }

  public Heartbeat heartbeat(String url) throws E2dException {
    return content(
            url, HEARTBEAT, call(url, () -> replication().read(url, HEARTBEAT)), Heartbeat.class)
        .orElse(Heartbeat.NONE);
  }

  public void beat(String url, Heartbeat heartbeat) throws E2dException {
    write(url, HEARTBEAT, heartbeat, Condition.NONE);
  }

  private void write(String url, String name, Object content, Condition condition)
      throws E2dException {
    String text = Gsons.COMPACT.toJson(content) + "\n";
    call(
        url,
        () -> {
          replication().write(url, name, text, condition);
          return name;
        });
  }

  private static <T> Optional<T> content(
      String url, String name, Optional<Replication.Note> note, Class<T> type) throws E2dException {
    try {
      String text = note.map(Replication.Note::text).orElse("");
      return text.isEmpty() ? Optional.empty() : Optional.of(parse(text, type));
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "standby.store",
          url,
          url + ": its .standby/" + name + " is damaged, or from a newer e2d",
          e);
    }
  }

  static <T> T parse(String text, Class<T> type) throws IOException {
    try {
      return Objects.requireNonNull(Gsons.COMPACT.fromJson(text, type));
    } catch (RuntimeException e) {
      // Gson wraps an exception from a record's constructor in a plain RuntimeException.
      throw new IOException("it is not the JSON that e2d writes", e);
    }
  }
}
