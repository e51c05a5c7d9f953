package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileIdentity;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * An executable etcd.
 *
 * @param path the absolute path
 * @param identity the file's {@link FileIdentity}, taken before its version was queried
 * @param version the version that the binary reports
 */
public record EtcdBinary(Path path, String identity, EtcdVersion version) {
  /** Whether the file still exists, is executable and has not changed. */
  public boolean isUnchanged() {
    return isUnchanged(path, identity);
  }

  static boolean isUnchanged(Path binary, String identity) {
    try {
      return Files.isExecutable(binary) && FileIdentity.of(binary).equals(identity);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns this binary, or throws if it is too old for the data.
   *
   * @param what describes the data, for the error message
   * @throws E2dException ETCD_MISSING, an error code that never makes e2d discard data or restore
   *     an older backup
   */
  public EtcdBinary mustRun(String what, String dataVersion) throws E2dException {
    if (Lineage.isLaterLine(dataVersion, version.text())) {
      throw new E2dException(
          ErrorCode.ETCD_MISSING,
          "etcd.version",
          dataVersion,
          String.format(
              "%1$s is from etcd %2$s, and etcd %3$s cannot start on it; download etcd %2$s from"
                  + " etcd.io, and set etcd.binary to its path",
              what, Lineage.line(dataVersion), version));
    }
    return this;
  }

  /**
   * Returns the etcdutl that is installed next to this binary. Before 3.6, falls back to etcdctl.
   */
  public Optional<Path> tool() {
    return (version.atLeast(3, 6) ? Stream.of("etcdutl") : Stream.of("etcdutl", "etcdctl"))
        .flatMap(name -> directories().stream().map(directory -> directory.resolve(name)))
        .filter(tool -> Files.isRegularFile(tool) && Files.isExecutable(tool))
        .findFirst();
  }

  /**
   * Returns the binary's directory and that of its link target, because distributions install
   * binaries as links.
   */
  private List<Path> directories() {
    Path beside = path.toAbsolutePath().getParent();
    try {
      return Stream.of(beside, path.toRealPath().getParent()).distinct().toList();
    } catch (IOException e) {
      // The link cannot be resolved, although the file existed a moment ago. Use the path as it is.
      return List.of(beside);
    }
  }
}
