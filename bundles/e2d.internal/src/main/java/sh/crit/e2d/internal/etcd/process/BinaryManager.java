package sh.crit.e2d.internal.etcd.process;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.error.E2dException;

/**
 * Manages the binary and settings of the local etcd: those that it was started with, and those that
 * it would be started with now.
 *
 * <p>Replacing the binary's file or changing a setting never changes etcd's minor version: the
 * previous binary stays in use until {@link #replace} is called.
 *
 * <p><b>Lifecycle, threading, errors</b> as {@link EtcdProcess}, whose {@link EtcdProcess#start}
 * executes the selected binary. <b>Cancellation.</b> Every method returns within seconds.
 */
public interface BinaryManager {
  /**
   * How the running etcd differs from what would be started now; {@link Difference#NONE} if none is
   * running.
   */
  Difference difference();

  /**
   * How the running etcd differs from what would be started now.
   *
   * @param wanted changes of the configuration, one line each; a restart applies them
   * @param found other differences, one line each
   */
  record Difference(List<String> wanted, List<String> found) {
    /** There is no difference. */
    public static final Difference NONE = new Difference(List.of(), List.of());

    public Difference {
      wanted = List.copyOf(wanted);
      found = List.copyOf(found);
    }
  }

  /**
   * Remembers the flags of the running etcd once it serves. Also tests changed flags before {@link
   * #difference} reports them, which would lead to a restart. Called periodically.
   *
   * @param serves checks whether the local etcd serves at this moment
   * @throws E2dException ETCD_MISSING, or FAILED if the flags cannot be tested
   */
  void reviewFlags(BooleanSupplier serves) throws E2dException;

  /**
   * Runs only the part of {@link #check} that selects the flags for the next start. It may fall
   * back to previous flags.
   *
   * @throws E2dException ETCD_MISSING, or BAD_CONFIGURATION if there are no usable flags
   */
  void checkFlags() throws E2dException;

  /**
   * Explains in one line why etcd does not get the configured flags, and what it gets instead;
   * empty if it gets them. Returns at once.
   */
  Optional<String> refusedFlags();

  /**
   * Whether {@code caCert} already contained this CA when etcd was started, so that etcd trusts its
   * certificates. Also true if etcd is not running, or runs without certificates.
   *
   * @param ca a CA that {@code caCert} contains now
   */
  boolean trusts(X509Certificate ca);

  /**
   * Returns the configured binary, or the one that was found if none is configured. Ignores a
   * selection made with {@link #replace}.
   *
   * @throws E2dException ETCD_MISSING
   */
  Path configured() throws E2dException;

  /**
   * The binary that is bundled with e2d for a version like {@code 3.6}.
   *
   * @throws E2dException ETCD_MISSING
   */
  Path bundled(String version) throws E2dException;

  /**
   * Returns the etcd version with which this node would join a cluster.
   *
   * @param clusterVersion see {@link EtcdLaunch#clusterVersion}
   * @throws E2dException ETCD_MISSING, or BAD_CONFIGURATION if that version rejects a required flag
   */
  String versionToJoin(String clusterVersion) throws E2dException;

  /**
   * The version that etcd would have after a restart.
   *
   * @throws E2dException ETCD_MISSING
   */
  String nextVersion() throws E2dException;

  /**
   * The version of a binary that may replace the running one, for example {@code 3.5.30}.
   *
   * @throws E2dException ETCD_MISSING if it is not an etcd that can be executed here,
   *     BAD_CONFIGURATION if it rejects the configured flags, which may have other names in other
   *     versions
   */
  String version(Path binary) throws E2dException;

  /**
   * Checks that a binary can replace the running one on this node's data, and can stay in use.
   *
   * @return what the operator has to do afterwards, one line each
   * @throws E2dException PRECONDITION_FAILED with the cause and the remedy
   */
  List<String> checkUpgrade(Path binary) throws E2dException;

  /**
   * Checks that {@link EtcdProcess#start} would find its binary and the configured files, and that
   * the certificates were issued by the configured CA.
   *
   * @throws E2dException ETCD_MISSING, STORAGE_UNUSABLE, BAD_CONFIGURATION with the problem
   */
  void check() throws E2dException;

  /**
   * Returns a path from which the running binary can be executed again. If the binary's file was
   * replaced, the path is that of a copy.
   *
   * @throws E2dException PRECONDITION_FAILED if no etcd is running, STORAGE_UNUSABLE if there is no
   *     space for a copy
   */
  Path keep() throws E2dException;

  /**
   * Keeps copies of files that the running etcd needs: the certificates that it reads at each
   * connection, and its binary if the file was replaced by another minor version. The node needs
   * the old binary if it restarts before the upgrade is requested. Called periodically.
   *
   * @throws E2dException STORAGE_UNUSABLE if there is no space for a copy
   */
  void preserve() throws E2dException;

  /**
   * Selects a binary to use instead of the configured one from the next start on. The selection
   * survives restarts, and lasts until a different binary is configured or this is called again.
   *
   * @param binary absolute path; may be the configured one
   * @param why the reason, shown while the selection lasts
   * @throws E2dException STORAGE_UNUSABLE if it cannot be recorded
   */
  void replace(Path binary, String why) throws E2dException;

  /**
   * A byte count that grows while the running etcd loads or receives a database. Its absolute value
   * has no meaning; 0 if it cannot be determined.
   */
  long loaded();

  /**
   * The tool that defragments this binary's database.
   *
   * @throws E2dException PRECONDITION_FAILED if the provider has none
   */
  Defragmenter defragmenter() throws E2dException;

  /**
   * Checks whether etcd may start on adopted data, which comes from an etcd that e2d did not run.
   * The start must change neither the minor version nor whether the data is writable, unless the
   * operator has confirmed the change.
   *
   * @throws E2dException PRECONDITION_FAILED or ETCD_MISSING with the cause and the remedies
   */
  void checkAdoption() throws E2dException;

  /**
   * Returns the effects for which {@link #checkAdoption} requires confirmation, one line each.
   *
   * @throws E2dException PRECONDITION_FAILED or ETCD_MISSING if etcd cannot start on the data
   */
  List<String> adoptionPlan() throws E2dException;

  /**
   * Records that the operator has confirmed a result of {@link #adoptionPlan}.
   *
   * @throws E2dException STORAGE_UNUSABLE
   */
  void confirmAdoption(List<String> plan) throws E2dException;

  /** Whether e2d's default compaction is turned off, because the cluster's data was adopted. */
  boolean keepsHistory();

  /**
   * Records {@link #keepsHistory} for the cluster that this node is about to join.
   *
   * @throws E2dException STORAGE_UNUSABLE
   */
  void keepHistory(boolean keep) throws E2dException;
}
