package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.Txn;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.maintenance.HashKVResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.data.internal.AuthReader;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.client.EtcdContent.Proof;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;

/**
 * Reads and hashes the content of clusters, and writes marker keys. Does not own its connections.
 */
final class ContentClient implements EtcdContent {
  /** How many times to try hashing at the newest revision if compactions interfere. */
  private static final int ATTEMPTS = 3;

  private final ChannelPool channels;
  private final AnyMember any;

  ContentClient(ChannelPool channels, AnyMember any) {
    this.channels = channels;
    this.any = any;
  }

  @Override
  public Snapshot snapshot(String endpoint, Duration silence) throws E2dException {
    return MemberSnapshot.open(endpoint, channels, silence);
  }

  @Override
  public Proof prove(String endpoint, long revision, Duration time) throws E2dException {
    MemberCalls calls = new MemberCalls("etcd.prove", endpoint, channels, Deadline.after(time));
    for (int attempt = 1; ; attempt++) {
      try {
        return prove(calls, revision);
      } catch (E2dException e) {
        // When hashing at the newest revision, retry if a compaction removed that revision between
        // the hash and the count.
        if (e.code() != ErrorCode.NOT_FOUND || revision != 0 || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static Proof prove(MemberCalls calls, long revision) throws E2dException {
    HashKVResponse hash = hash(calls, revision);
    long hashed = revision == 0 ? hash.getHeader().getRevision() : revision;
    return new Proof(
        hashed,
        // etcd reports -1 if it has never been compacted.
        Math.max(0, hash.getCompacted()),
        Integer.toUnsignedLong(hash.getHash()),
        calls.count(hashed));
  }

  /**
   * Returns the hash at a revision. etcd refuses to hash at exactly the compacted revision,
   * although all its keys exist. After a restore with a revision bump, that revision is also the
   * newest, so this falls back to requesting the newest (0), which etcd accepts.
   */
  private static HashKVResponse hash(MemberCalls calls, long revision) throws E2dException {
    try {
      return calls.hash(revision);
    } catch (E2dException e) {
      if (e.code() == ErrorCode.NOT_FOUND && revision != 0) {
        HashKVResponse newest = calls.hash(0);
        if (newest.getHeader().getRevision() == revision) {
          return newest;
        }
      }
      throw e;
    }
  }

  @Override
  public long authVersion(Path database) throws E2dException {
    return AuthReader.version(database);
  }

  @Override
  public long authVersion(Path database, long revision, long index) throws E2dException {
    return AuthReader.versionAfter(database, revision, index);
  }

  @Override
  public boolean changesExceed(Path database, long after, long upTo, long bytes)
      throws E2dException {
    AtomicLong sum = new AtomicLong();
    RecordReader records = new RecordReader(database);
    long last = Math.min(upTo, records.extent().revision());
    if (upTo - last > last - after) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "etcd.changes",
          database.toString(),
          database + " ends at revision " + last);
    }
    records.oldestFirst(
        after + 1,
        last,
        (record, value) -> sum.addAndGet((long) record.key().size() + record.valueSize()) <= bytes);
    return sum.get() > bytes;
  }

  @Override
  public long askAuthVersion(String endpoint, Duration time) throws E2dException {
    try {
      return channels.call(
          "etcd.users",
          endpoint,
          Deadline.after(time),
          ErrorCode.NO_QUORUM,
          member -> AuthStatusCall.version(member.channel()));
    } catch (E2dException e) {
      throw EtcdErrors.isAboutUser(e)
          ? new E2dException(
              ErrorCode.PRECONDITION_FAILED, "etcd.users", endpoint, e.getMessage(), e)
          : e;
    }
  }

  @Override
  public boolean mark(
      List<String> endpoints, String prefix, String marker, String value, Duration deadline)
      throws E2dException {
    UnaryOperator<Txn> request = MarkRequest.of(prefix, marker, value);
    return any.member(
        "etcd.mark",
        endpoints,
        deadline,
        false,
        (url, calls, status) ->
            EtcdStandby.fences(status.getErrorsList()).isEmpty()
                && !calls.transact(request).isSucceeded());
  }

  @Override
  public Optional<String> get(List<String> endpoints, String key, Duration deadline)
      throws E2dException {
    GetResponse found =
        any.member("etcd.get", endpoints, deadline, true, (url, calls, status) -> calls.read(key));
    return found.getKvs().stream().findFirst().map(kv -> kv.getValue().toString(UTF_8));
  }
}
