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
 * Distinguishes e2d's own data from foreign data, which comes from an etcd that e2d did not manage.
 * Own data has a marker file in its member directory, which moves with the data.
 *
 * <p>The marker is missing in data of earlier e2d releases, and while a member is being created. So
 * unmarked data also counts as e2d's if the node has files from previous starts, unless the node
 * has recorded that it expects a marker.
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
   * Whether unmarked data of an earlier e2d release has been replaced with data from an older etcd
   * version. In a rolling upgrade the data is older than the binary too. The difference is that
   * etcd.log has then been written since the data was put in place.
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

  /** Writes the marker that identifies the data as e2d's. A failure does not prevent a start. */
  void mark() {
    if (create(marker())) {
      expectMarker();
    } else {
      expectNoMarker();
    }
  }

  /** Records that data without a marker is foreign from now on. */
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
