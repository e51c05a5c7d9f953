package sh.crit.e2d.internal.etcd.process;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.error.E2dException;

/**
 * The program and settings that the local etcd was started with, and those that it would be started
 * with now.
 *
 * <p>A changed file or setting never causes a change of the minor version: the last program is
 * executed until {@link #replace} is called.
 *
 * <p><b>Lifecycle, threading, errors</b> as {@link EtcdProcess}, whose {@link EtcdProcess#start}
 * executes this program. <b>Cancellation.</b> Every method ends within seconds.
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
   * Remembers the flags of the running etcd once it serves, and tries changed ones before {@link
   * #difference} leads to a restart for them. Called again and again.
   *
   * @param serves asks the local etcd now
   * @throws E2dException ETCD_MISSING, or FAILED if they cannot be tried
   */
  void reviewFlags(BooleanSupplier serves) throws E2dException;

  /**
   * The part of {@link #check} that finds flags for the next start, perhaps previous ones.
   *
   * @throws E2dException ETCD_MISSING, or BAD_CONFIGURATION if there are none
   */
  void checkFlags() throws E2dException;

  /**
   * Why etcd does not get the configured flags, and what it gets instead, in one line. Returns at
   * once.
   */
  Optional<String> refusedFlags();

  /**
   * Whether the running etcd was started with a CA in {@code caCert}, and so trusts its
   * certificates. Also true if none is running, or one without certificates.
   *
   * @param ca one that {@code caCert} contains now
   */
  boolean trusts(X509Certificate ca);

  /**
   * The configured program, or the one that was found if none is configured, even if {@link
   * #replace} has selected another one.
   *
   * @throws E2dException ETCD_MISSING
   */
  Path configured() throws E2dException;

  /**
   * The program that comes with e2d in a version like {@code 3.6}.
   *
   * @throws E2dException ETCD_MISSING
   */
  Path bundled(String version) throws E2dException;

  /**
   * The version with which this node would join a cluster.
   *
   * @param clusterVersion as {@link EtcdLaunch#clusterVersion}
   * @throws E2dException ETCD_MISSING, or BAD_CONFIGURATION if that etcd refuses a flag that it
   *     cannot do without
   */
  String versionToJoin(String clusterVersion) throws E2dException;

  /**
   * The version that etcd would have after a restart.
   *
   * @throws E2dException ETCD_MISSING
   */
  String nextVersion() throws E2dException;

  /**
   * The version of a program that may replace the running one, for example {@code 3.5.30}.
   *
   * @throws E2dException ETCD_MISSING if it is no etcd that can be executed here, BAD_CONFIGURATION
   *     if it refuses the configured flags, which other versions may call otherwise
   */
  String version(Path binary) throws E2dException;

  /**
   * Checks that a program can follow the running one on this node's data, and can stay.
   *
   * @return what the operator has to do afterwards, one line each
   * @throws E2dException PRECONDITION_FAILED with the cause and the way out
   */
  List<String> checkUpgrade(Path binary) throws E2dException;

  /**
   * Checks that {@link EtcdProcess#start} would find its program and the configured files, and that
   * the certificates were issued by the configured CA.
   *
   * @throws E2dException ETCD_MISSING, STORAGE_UNUSABLE, BAD_CONFIGURATION with the problem
   */
  void check() throws E2dException;

  /**
   * The running program, so that it can be executed again: a copy if its file was replaced.
   *
   * @throws E2dException PRECONDITION_FAILED if none is running, STORAGE_UNUSABLE if there is no
   *     space for a copy
   */
  Path keep() throws E2dException;

  /**
   * Keeps what the running program needs: copies of certificates that it reads at each connection,
   * and a copy of itself if its file was replaced by another minor version. A node that restarts
   * before the upgrade is ordered needs the latter. Called again and again.
   *
   * @throws E2dException STORAGE_UNUSABLE if there is no space for a copy
   */
  void preserve() throws E2dException;

  /**
   * Selects another program instead of the configured one from the next start on. This holds until
   * a different program is configured or this is called again, also after restarts.
   *
   * @param binary absolute path; may be the configured one
   * @param why the reason, shown while this holds
   * @throws E2dException STORAGE_UNUSABLE if it cannot be recorded
   */
  void replace(Path binary, String why) throws E2dException;

  /**
   * A number of bytes that grows while the running etcd loads or receives a database. It means
   * nothing by itself; 0 if there is no way to tell.
   */
  long loaded();

  /**
   * The tool that defragments this program's database.
   *
   * @throws E2dException PRECONDITION_FAILED if the provider has none
   */
  Defragmenter defragmenter() throws E2dException;

  /**
   * Checks that a start would change neither the minor version nor the writability of data that e2d
   * has never run, unless the operator has confirmed that.
   *
   * @throws E2dException PRECONDITION_FAILED or ETCD_MISSING with the cause and the remedies
   */
  void checkAdoption() throws E2dException;

  /**
   * The effects that {@link #checkAdoption} wants confirmed, one line each; empty if there are
   * none.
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

  /** Whether etcd gets no default compaction, because the cluster was adopted. */
  boolean keepsHistory();

  /**
   * Records {@link #keepsHistory} for the cluster that this node is about to join.
   *
   * @throws E2dException STORAGE_UNUSABLE
   */
  void keepHistory(boolean keep) throws E2dException;
}
