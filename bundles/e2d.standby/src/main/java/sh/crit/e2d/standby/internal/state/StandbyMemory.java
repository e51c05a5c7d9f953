package sh.crit.e2d.standby.internal.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;

/**
 * The state that a node keeps on disk, so that it knows before etcd starts whether etcd may accept
 * writes. Thread-safe.
 */
public final class StandbyMemory {

  private static final Logger LOG = LoggerFactory.getLogger(StandbyMemory.class);

  private final Disk disk;
  private Content content;

  /** Storage for a text that must survive a power failure. */
  public interface Disk {
    /** Returns the stored text; empty if there is none. */
    String read() throws IOException;

    void write(String text) throws IOException;
  }

  public record FileDisk(Path file) implements Disk {

    @Override
    public String read() throws IOException {
      return Files.exists(file) ? Files.readString(file) : "";
    }

    @Override
    public void write(String text) throws IOException {
      DurableFile.replace(file, text + "\n");
    }
  }

  /**
   * The saved state.
   *
   * @param standby whether the node's data belongs to a standby
   * @param tookOver whether the data belongs to a cluster that has taken over as the primary
   * @param supersedes as in {@link ClusterRole}
   * @param origin the backup that the data was restored from; null unless the cluster is a standby
   *     that has not stored its role in etcd yet
   * @param seen the last succession record that was seen in the cluster's own backup store
   */
  public record Content(
      boolean standby, boolean tookOver, long supersedes, Origin origin, Succession seen) {

    public static final Content NONE = new Content(false, false, 0, null, Succession.NONE);

    public Content {
      Objects.requireNonNull(seen, "seen");
    }

    public boolean isStopped() {
      return !standby && seen.stops(supersedes);
    }
  }

  /** The backup that a standby starts from, and the primary's revision and time in that backup. */
  public record Origin(String backup, EtcdStandby.Position position) {}

  public StandbyMemory(Disk disk) {
    this.disk = disk;
  }

  public synchronized Content get() {
    if (content == null) {
      content = load();
    }
    return content;
  }

  private Content load() {
    try {
      String text = disk.read();
      return text.isEmpty() ? Content.NONE : StandbyStore.parse(text, Content.class);
    } catch (IOException e) {
      LOG.warn("etcd is read-only until the cluster's role is known: {}", e.getMessage());
      return new Content(true, false, 0, null, Succession.NONE);
    }
  }

  /**
   * Records that the node's data is being replaced. If an origin is given, the new data belongs to
   * a standby.
   */
  public synchronized void begin(Optional<Origin> origin) throws E2dException {
    set(new Content(origin.isPresent(), false, 0, origin.orElse(null), get().seen()));
  }

  public synchronized void adopt(Optional<ClusterRole> role) throws E2dException {
    boolean primary = role.filter(ClusterRole::isPrimary).isPresent();
    long supersedes = role.map(ClusterRole::supersedes).orElse(0L);
    set(new Content(role.isPresent() && !primary, primary, supersedes, null, get().seen()));
  }

  /** Records that the cluster's role is unknown, so that etcd stays read-only until it is known. */
  public synchronized void markRoleUnknown() throws E2dException {
    set(new Content(true, false, 0, null, get().seen()));
  }

  /**
   * Remembers a succession record, unless it is stale. A record that fences the cluster (blocks its
   * writes) is kept even if the store loses it.
   *
   * @return whether the record was accepted
   */
  public synchronized boolean see(Succession record) {
    Content now = get();
    boolean stale =
        record.stops(0)
            ? now.seen().withdrawn().contains(record.id())
            : now.seen().stops(0)
                && record.serial() < now.seen().serial()
                && !record.withdrawn().contains(now.seen().id());
    if (stale) {
      return false;
    }
    Content next =
        new Content(now.standby(), now.tookOver(), now.supersedes(), now.origin(), record);
    try {
      set(next);
    } catch (E2dException e) {
      // Keep the record in memory, because a full disk must not keep the node from fencing its
      // cluster.
      LOG.warn("{}", e.getMessage());
      content = next;
    }
    return true;
  }

  private void set(Content next) throws E2dException {
    if (!next.equals(get())) {
      try {
        disk.write(Gsons.COMPACT.toJson(next));
      } catch (IOException e) {
        throw new E2dException(
            ErrorCode.STORAGE_UNUSABLE, "standby.remember", "", FileErrors.fileAndReason(e), e);
      }
      content = next;
    }
  }
}
