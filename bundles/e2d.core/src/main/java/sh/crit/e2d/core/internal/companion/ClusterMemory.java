package sh.crit.e2d.core.internal.companion;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.ClusterReading;

/**
 * Saves which cluster a companion monitors, so that the companion finds it again after a restart.
 * Not thread-safe.
 *
 * <p>The file is stored in the data directory. A new pod of the Helm chart therefore starts without
 * the file, and knows only the configured endpoints.
 */
final class ClusterMemory {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterMemory.class);

  /**
   * If only the revision has increased, the file is written only once in this many polling rounds,
   * because etcd may use the same disk.
   */
  private static final int ROUNDS = 20;

  private final Path file;
  private final List<String> configured;
  private Optional<Saved> saved = Optional.empty();
  private int skipped;

  /**
   * The content of the file.
   *
   * @param endpoints the endpoints that were configured when the file was written
   * @param former the cluster that was monitored before {@code followed}; at most one element
   */
  record Saved(List<String> endpoints, ClusterReading followed, List<PreviousCluster> former) {
    Saved {
      endpoints = List.copyOf(endpoints);
      Objects.requireNonNull(followed);
      former = List.copyOf(former);
    }

    private boolean hasOnlyGrownTo(Saved now) {
      return followed.clusterId() == now.followed.clusterId()
          && followed.members().equals(now.followed.members())
          && followed.revision() <= now.followed.revision()
          && former.size() == now.former.size();
    }
  }

  ClusterMemory(Path file, List<String> configured) {
    this.file = file;
    this.configured = configured;
  }

  /**
   * Loads the saved cluster. Returns empty if an endpoint has since been removed from the
   * configuration, because the user may then mean another cluster.
   */
  Optional<Saved> load() {
    try {
      return Optional.ofNullable(Gsons.COMPACT.fromJson(Files.readString(file), Saved.class))
          .filter(found -> configured.containsAll(found.endpoints()));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "{} cannot be read, so only companion.endpoints are asked: {}", file, e.getMessage());
      return Optional.empty();
    }
  }

  void save(ClusterReading followed, Optional<PreviousCluster> previous) {
    Saved now = new Saved(configured, followed, previous.stream().toList());
    skipped = Math.min(skipped + 1, ROUNDS);
    if (saved
        .filter(last -> skipped < ROUNDS ? last.hasOnlyGrownTo(now) : last.equals(now))
        .isEmpty()) {
      saved = Optional.of(now);
      skipped = 0;
      write(Gsons.COMPACT.toJson(now));
    }
  }

  void forget() {
    if (saved.isPresent()) {
      saved = Optional.empty();
      write("");
    }
  }

  private void write(String text) {
    try {
      DurableFile.replace(file, text);
    } catch (IOException e) {
      LOG.warn("the cluster's members cannot be saved: {}", FileErrors.fileAndReason(e));
    }
  }
}
