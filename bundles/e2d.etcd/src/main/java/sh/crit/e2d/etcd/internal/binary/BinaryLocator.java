package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.etcd.BundledEtcds;
import sh.crit.e2d.common.etcd.DefaultEtcd;
import sh.crit.e2d.common.files.FileIdentity;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * Finds the etcd binary to execute: the configured one, else one that is bundled with e2d, else the
 * one on PATH. Thread-safe.
 */
public final class BinaryLocator {
  private static final Logger LOGGER = LoggerFactory.getLogger(BinaryLocator.class);
  private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(5);
  private static final String KEY = "etcd.binary";
  private static final String RIGHT = "; specify an etcd binary, 3.4 or newer";

  private final Optional<Path> configured;
  private final String origin;
  private final Optional<Path> home;
  private final SearchPath searchPath;
  private final Path launchRecord;
  private final Map<Path, EtcdBinary> known = new HashMap<>();

  /**
   * Creates the locator without running any binary.
   *
   * @param configured the configured binary, empty to search for one
   * @param home the installation directory of e2d, empty if unknown
   * @param launchRecord the file that records the last binary and its version, which saves querying
   *     the version again at a restart
   */
  public BinaryLocator(
      Optional<Path> configured, Optional<Path> home, SearchPath searchPath, Path launchRecord) {
    this(configured, KEY + ": ", home, searchPath, launchRecord);
  }

  private BinaryLocator(
      Optional<Path> configured,
      String origin,
      Optional<Path> home,
      SearchPath searchPath,
      Path launchRecord) {
    this.configured = configured;
    this.origin = origin;
    this.home = home;
    this.searchPath = searchPath;
    this.launchRecord = launchRecord;
  }

  boolean isConfigured() {
    return configured.isPresent();
  }

  /** Returns a locator that always finds this binary. */
  public BinaryLocator of(Path binary) {
    return new BinaryLocator(Optional.of(binary), "", home, searchPath, launchRecord);
  }

  /**
   * Returns the configured etcd, or else the oldest available one.
   *
   * @throws E2dException ETCD_MISSING
   */
  public EtcdBinary locate() throws E2dException {
    return at(find().get(0));
  }

  /**
   * Returns the configured etcd, or else the oldest available one whose minor version is at least
   * that of {@code needed}. If all are older, returns the newest, which the caller may have to
   * refuse.
   *
   * @param needed the etcd version of the data or of the cluster; empty if it is unknown
   * @throws E2dException ETCD_MISSING
   */
  public EtcdBinary locate(String needed) throws E2dException {
    List<Path> paths = find();
    for (Path path : paths.subList(0, paths.size() - 1)) {
      EtcdBinary binary = at(path);
      if (!Lineage.isLaterLine(needed, binary.version().text())) {
        return binary;
      }
    }
    return at(paths.get(paths.size() - 1));
  }

  /**
   * Returns the configured etcd, or else the default version for new clusters. If the default
   * version refuses these flags, falls back to an older one.
   *
   * @throws E2dException ETCD_MISSING
   */
  EtcdBinary forNewCluster(List<String> flags) throws E2dException {
    List<Path> paths = find();
    for (int index = DefaultEtcd.indexIn(paths); index > 0; index--) {
      try {
        VersionQuery.mustTake(paths.get(index), flags);
        return at(paths.get(index));
      } catch (E2dException e) {
        if (e.code() != ErrorCode.BAD_CONFIGURATION) {
          throw e;
        }
        LOGGER.warn("an older etcd is used, because of {}", e.getMessage());
      }
    }
    return at(paths.get(0));
  }

  /**
   * Returns the bundled etcd that matches a version such as {@code 3.6} or {@code 3.6.17}.
   *
   * @throws E2dException ETCD_MISSING
   */
  public EtcdBinary bundled(String version) throws E2dException {
    List<String> versions = new ArrayList<>();
    for (Path path : bundled()) {
      EtcdBinary binary = at(path);
      if ((binary.version() + ".").startsWith(version + ".")) {
        return binary;
      }
      versions.add(binary.version().text());
    }
    throw missing(
        Path.of(version),
        "e2d comes with "
            + (versions.isEmpty() ? "no etcd" : "etcd " + String.join(", ", versions))
            + "; install etcd "
            + version
            + " and specify its full path",
        null);
  }

  private List<Path> bundled() {
    return home.map(BundledEtcds::in).orElse(List.of());
  }

  public boolean isBundled(EtcdBinary binary) {
    return bundled().contains(binary.path());
  }

  /**
   * Returns an etcd that can start on data that the given etcd version has written.
   *
   * @param what describes the data, for error messages
   * @throws E2dException ETCD_MISSING
   */
  EtcdBinary forData(String what, String version) throws E2dException {
    EtcdBinary found = locate(version);
    if (Lineage.isLaterLine(version, found.version().text())) {
      for (Path path : bundled()) {
        if (Lineage.isSameLine(version, at(path).version().text())) {
          throw missing(
              found.path(),
              "%s is from etcd %s, and etcd %s cannot start on it; remove %s, because e2d comes with that version"
                  .formatted(what, Lineage.line(version), found.version(), KEY),
              null);
        }
      }
    }
    return found.mustRun(what, version);
  }

  /**
   * Returns the binary at a path. Queries its version only if the file has changed, because this is
   * called periodically.
   */
  private synchronized EtcdBinary at(Path path) throws E2dException {
    try {
      String identity = FileIdentity.of(path);
      if (!known.containsKey(path) || !identity.equals(known.get(path).identity())) {
        known.put(path, new EtcdBinary(path, identity, version(path, identity)));
      }
      return known.get(path);
    } catch (IOException e) {
      throw missing(path, named(path) + " cannot be read: " + e.getMessage() + RIGHT, e);
    }
  }

  /** Returns the paths of the candidate binaries: at least one, the oldest first. */
  private List<Path> find() throws E2dException {
    if (configured.isPresent()) {
      Path path = configured.get().toAbsolutePath().normalize();
      if (!Files.isRegularFile(path) || !Files.isExecutable(path)) {
        String what = Files.exists(path) ? "is not an executable file" : "does not exist";
        throw missing(path, named(path) + " " + what + RIGHT, null);
      }
      return List.of(path);
    }
    List<Path> bundled = bundled();
    if (!bundled.isEmpty()) {
      return bundled;
    }
    return searchPath
        .find("etcd")
        .map(List::of)
        .orElseThrow(() ->
            missing(
                Path.of("etcd"),
                "no etcd found"
                    + home.map(dir -> " in " + dir.resolve("etcd") + " nor").orElse("")
                    + " on PATH; install one, or set "
                    + KEY
                    + " to its path",
                null));
  }

  private EtcdVersion version(Path path, String identity) throws E2dException, IOException {
    Optional<EtcdVersion> recorded =
        LaunchRecord.last(launchRecord)
            .map(LaunchRecord::binary)
            .filter(last -> last.identity().equals(identity))
            .map(EtcdBinary::version)
            .filter(BinaryLocator::isNewEnough);
    // Never use the recorded version for a wrapper script, because the binary that it executes may
    // change while the script does not.
    return recorded.isPresent() && !isScript(path) ? recorded.get() : ask(path);
  }

  private static boolean isNewEnough(EtcdVersion version) {
    return version.atLeast(3, 4);
  }

  private static boolean isScript(Path path) throws IOException {
    try (InputStream start = Files.newInputStream(path)) {
      return start.read() == '#' && start.read() == '!';
    }
  }

  private EtcdVersion ask(Path path) throws E2dException {
    try {
      return versionIn(path, VersionQuery.ask(path, VERSION_TIMEOUT));
    } catch (IOException e) {
      throw missing(path, named(path) + " does not run: " + e.getMessage() + RIGHT, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dException(
          ErrorCode.FAILED, "etcd.version", path.toString(), "interrupted while asking " + path, e);
    }
  }

  private EtcdVersion versionIn(Path path, VersionQuery.Answer answer) throws E2dException {
    EtcdVersion version =
        EtcdVersion.find(answer.text())
            .orElseThrow(() ->
                missing(
                    path,
                    named(path) + " is not etcd: with --version it " + answer.quoted() + RIGHT,
                    null));
    if (!isNewEnough(version)) {
      throw missing(path, named(path) + " is etcd " + version + RIGHT, null);
    }
    return version;
  }

  /** Describes a binary for an error message, with the setting that specifies it, if any. */
  private String named(Path path) {
    return configured.isPresent() ? origin + path : "the etcd that was found, " + path + ",";
  }

  private static E2dException missing(Path path, String message, Throwable cause) {
    return new E2dException(ErrorCode.ETCD_MISSING, "etcd.locate", path.toString(), message, cause);
  }
}
