package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.etcd.internal.binary.KeptVersion;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Distinguishes data that e2d has run from foreign data, which is that of another etcd. A marker
 * file in the member directory moves with the data. Data of earlier releases has no marker, nor has
 * a member that is being created. So the node's files from previous starts also prove that the data
 * is e2d's, unless the node expects a marker.
 */
record DataOrigin(NodeFiles files) {
  private static final Logger LOGGER = LoggerFactory.getLogger(DataOrigin.class);

  private Path marker() {
    return files.member().resolve("managed");
  }

  private Path expectation() {
    return files.home().resolve("etcd.managed");
  }

  /** Whether there is data that e2d has neither created nor run. */
  boolean isForeign() {
    if (!Files.exists(files.database())
        || Files.exists(marker())
        || Files.exists(files.restoreMarker())) {
      return false;
    }
    return Files.exists(expectation())
        || Stream.of(
                files.etcdLaunch(),
                files.etcdFlags(),
                files.etcdVersion(),
                files.logs().resolve("etcd.log"))
            .noneMatch(Files::exists);
  }

  /**
   * Whether the data that an e2d release without markers last ran has been replaced by data of an
   * older etcd. In a rolling upgrade the data is older than the binary too, but then etcd has
   * written to its log file since the data was put in place.
   */
  boolean isReplacedByOlderData() {
    try {
      FileTime placed = (FileTime) Files.getAttribute(files.member(), "unix:ctime");
      return Files.notExists(marker())
          && placed.compareTo(Files.getLastModifiedTime(files.logs().resolve("etcd.log"))) > 0
          && new AdoptionPlan(
                  ClusterVersion.of(files.database()), KeptVersion.ofLastStart(files), 0, List.of())
              .upgrades();
    } catch (IOException e) {
      return false;
    }
  }

  /** Marks the current data as e2d's. A failure to do so does not prevent a start. */
  void mark() {
    if (create(marker())) {
      expectMarker();
    } else {
      expectNoMarker();
    }
  }

  /** From now on, data without a marker is foreign. */
  void expectMarker() {
    create(expectation());
  }

  void expectNoMarker() {
    try {
      if (Files.deleteIfExists(expectation())) {
        DurableFile.sync(files.home());
      }
    } catch (IOException e) {
      LOGGER.warn("cannot delete {}: {}", expectation(), FileErrors.reason(e));
    }
  }

  private static boolean create(Path file) {
    try {
      if (!Files.exists(file)) {
        DurableFile.create(file, new byte[0]);
        DurableFile.sync(file.getParent());
      }
      return true;
    } catch (IOException e) {
      LOGGER.warn("cannot create {}: {}", file, FileErrors.reason(e));
      return false;
    }
  }
}
