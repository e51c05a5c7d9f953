package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileIdentity;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Selects the etcd binary to start next: the configured one, or a replacement that an operation
 * such as an upgrade has chosen. If the configured binary has another minor version than the one
 * that ran last on the data, the last one stays in use until an operation replaces it. If no binary
 * is configured, a bundled one is selected by the version of the data or of the cluster.
 *
 * <p>The replacement is stored in its own file next to the {@link LaunchRecord}: it must survive
 * when that record is deleted together with the data, and older e2d versions look for it there.
 */
public final class EtcdSelector {
  private static final Logger LOGGER = LoggerFactory.getLogger(EtcdSelector.class);
  private static final int REPLACEMENT_LINES = 4;

  private final NodeFiles files;
  private final BinaryLocator configured;
  private final Map<Path, BinaryLocator> others = new ConcurrentHashMap<>();

  public EtcdSelector(NodeFiles files, BinaryLocator configured) {
    this.files = files;
    this.configured = configured;
  }

  /**
   * A binary that is started instead of the configured one.
   *
   * @param binary the absolute path of the binary
   * @param identity the binary's file identity when it was chosen, to detect a later change
   * @param why the reason, in one line
   */
  public record Replacement(Path binary, String identity, String why) {}

  /**
   * Returns the configured etcd, or else the available one whose version fits the data.
   *
   * @throws E2dException ETCD_MISSING
   */
  public EtcdBinary configured() throws E2dException {
    if (!Files.exists(files.member())) {
      return configured.forNewCluster(List.of());
    }
    String last = KeptVersion.ofLastStart(files);
    return configured.locate(last.isEmpty() ? KeptVersion.orOwn(files) : last);
  }

  /**
   * Returns the replacement, or else the configured etcd. Unlike {@code next}, it never falls back
   * to the binary that ran last.
   *
   * @throws E2dException ETCD_MISSING
   */
  public EtcdBinary wanted() throws E2dException {
    return unlessReplaced(configured());
  }

  private EtcdBinary unlessReplaced(EtcdBinary found) throws E2dException {
    Optional<Replacement> other = replacement();
    return other.isPresent() ? at(other.get().binary()) : found;
  }

  /**
   * Returns the etcd that bootstraps a cluster.
   *
   * @throws E2dException ETCD_MISSING
   */
  public EtcdBinary bootstrap(List<String> flags) throws E2dException {
    return unlessReplaced(configured.forNewCluster(flags));
  }

  /**
   * Returns the etcd that joins a cluster of this version.
   *
   * @throws E2dException ETCD_MISSING
   */
  public EtcdBinary joining(String clusterVersion) throws E2dException {
    return unlessReplaced(configured.locate(clusterVersion));
  }

  /**
   * Returns the etcd that is started next.
   *
   * @throws E2dException ETCD_MISSING
   */
  public EtcdBinary next() throws E2dException {
    EtcdBinary wanted = wanted();
    if (!Files.exists(files.member()) || isReplacement(wanted)) {
      return wanted;
    }
    return last(wanted).filter(l -> !l.version().isSameLine(wanted.version())).orElse(wanted);
  }

  /**
   * Returns the binary that ran last; empty if it is the wanted one, cannot be executed, or has
   * since been overwritten with another minor version.
   */
  private Optional<EtcdBinary> last(EtcdBinary wanted) {
    Optional<EtcdBinary> was =
        LaunchRecord.last(files.etcdLaunch())
            .map(LaunchRecord::binary)
            .filter(binary -> !binary.path().equals(wanted.path()));
    try {
      return was.isPresent()
          ? Optional.of(at(was.get().path()))
              .filter(now -> now.version().isSameLine(was.get().version()))
          : Optional.empty();
    } catch (E2dException e) {
      LOGGER.debug("the etcd that ran last can no longer be executed", e);
      return Optional.empty();
    }
  }

  /** Returns the binary at this path. It is cached, because its version is needed periodically. */
  private EtcdBinary at(Path binary) throws E2dException {
    return others.computeIfAbsent(binary, configured::of).locate();
  }

  /**
   * Selects the etcd to start on existing data, and refuses a version that etcd's upgrade rules do
   * not allow on that data. This can happen if the last binary was overwritten while no e2d process
   * was running to keep a copy of it.
   *
   * @throws E2dException ETCD_MISSING, PRECONDITION_FAILED
   */
  public EtcdBinary nextOnData() throws E2dException {
    EtcdBinary next = next();
    String data = ClusterVersion.of(files.database());
    if (Lineage.isLaterLine(data, next.version().text())) {
      // The selected etcd is too old, so select again by the version in the database. The record of
      // the last start may belong to other data.
      return configured.forData("the data in " + files.member(), data);
    }
    return afterLast(next);
  }

  private EtcdBinary afterLast(EtcdBinary next) throws E2dException {
    Optional<EtcdVersion> last =
        LaunchRecord.last(files.etcdLaunch())
            .map(record -> record.binary().version())
            .filter(version -> !version.isSameLine(next.version()));
    if (last.isEmpty() || isReplacement(next)) {
      return next;
    }
    EtcdVersion before = last.get();
    Optional<String> objection = Lineage.objection(next.version().text(), List.of(before.text()));
    if (objection.isPresent()) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "etcd.start",
          next.path().toString(),
          next.path()
              + " is etcd "
              + next.version()
              + " now, and is not started on the data of "
              + before
              + ": "
              + objection.get()
              + "; specify an etcd "
              + before.major()
              + "."
              + before.minor()
              + " as etcd.binary");
    }
    LOGGER.warn(
        "{} is now etcd {} and replaces {}, whose binary no longer exists: no backup was taken"
            + " before the upgrade",
        next.path(),
        next.version(),
        before);
    return next;
  }

  /** Whether an operation has chosen this binary, and its file has not changed since. */
  private boolean isReplacement(EtcdBinary next) throws E2dException {
    return replacement()
        .filter(r -> r.binary().equals(next.path()))
        .filter(r -> EtcdBinary.isUnchanged(r.binary(), r.identity()))
        .isPresent();
  }

  /**
   * Returns the binary that an operation has chosen instead of the configured one; the two may be
   * the same. The replacement expires when etcd.binary is set to another path, or when the
   * configured file changes. As an exception, it survives a change of that file if the file still
   * has an earlier minor version than the replacement, as after an upgrade.
   */
  public Optional<Replacement> replacement() throws E2dException {
    Path file = files.etcdInstead();
    try {
      if (!Files.isRegularFile(file)) {
        return Optional.empty();
      }
      List<String> lines = Files.readAllLines(file);
      return lines.size() == REPLACEMENT_LINES && holds(lines.get(0), Path.of(lines.get(1)))
          ? Optional.of(new Replacement(Path.of(lines.get(1)), lines.get(2), lines.get(3)))
          : Optional.empty();
    } catch (IOException e) {
      LOGGER.warn("{} cannot be read; the configured etcd is started", file, e);
      return Optional.empty();
    }
  }

  private boolean holds(String replacedIdentity, Path ordered) throws E2dException {
    if (!Files.isExecutable(ordered)) {
      return false;
    }
    EtcdBinary replaced = configured.locate();
    if (replacedIdentity.equals(replaced.identity())) {
      return true;
    }
    if (!replacedIdentity.startsWith(replaced.path() + " ")) {
      return false;
    }
    String version = at(ordered).version().text();
    return Lineage.isLaterLine(version, configured.locate(version).version().text());
  }

  /**
   * Deletes the record of the replacement if its binary would be selected anyway. Otherwise the
   * record would outlast the data, and after a restore this node would run another etcd version
   * than the other nodes.
   */
  public void dropRedundantReplacement(EtcdBinary started) throws E2dException, IOException {
    if (!configured.isConfigured()
        && isReplacement(started)
        && configured.locate(started.version().text()).path().equals(started.path())) {
      Files.delete(files.etcdInstead());
    }
  }

  /**
   * Records that another binary is to be started instead of the configured one.
   *
   * @throws E2dException ETCD_MISSING, STORAGE_UNUSABLE
   */
  public void replace(Path binary, String why) throws E2dException {
    EtcdBinary found = configured.locate();
    Path file = files.etcdInstead();
    try {
      KeptVersion.forget(files);
      DurableFile.replace(
          file,
          String.join(
              "\n",
              found.identity(),
              binary.toString(),
              FileIdentity.of(binary),
              why.replaceAll("\\s+", " ") + "\n"));
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "etcd.replace",
          file.toString(),
          "the command to start " + binary + " cannot be recorded: " + FileErrors.reason(e),
          e);
    }
  }
}
