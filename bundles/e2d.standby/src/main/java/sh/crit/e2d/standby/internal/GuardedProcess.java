package sh.crit.e2d.standby.internal;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.etcd.process.RestartPermit;

/**
 * Wraps the local etcd process, and starts it read-only if the cluster's role (primary or standby)
 * requires that.
 *
 * <p>A primary that was down reads its backup store before it starts etcd, in case a standby has
 * taken over. It waits ten seconds for a store that does not answer, and a minute more if the OSGi
 * bundle for backups fails to start. The etcd flags cipher-suites, tls-min-version and
 * tls-max-version also apply to the port that serves clients while etcd is read-only.
 */
final class GuardedProcess implements EtcdProcess {

  private static final Logger LOG = LoggerFactory.getLogger(GuardedProcess.class);

  /**
   * The stop timeout for a role change, in which all members restart at once. A graceful stop would
   * wait seconds for a leader transfer and for watches to close. Skipping it is safe, because etcd
   * has synced every write that it acknowledged.
   */
  private static final Duration AT_ONCE = Duration.ZERO;

  private final EtcdProcess process;
  private final Standby standby;
  private final Supplier<List<String>> endpoints;
  private final BooleanSupplier changingRole;

  GuardedProcess(
      EtcdProcess process,
      Standby standby,
      Supplier<List<String>> endpoints,
      BooleanSupplier changingRole) {
    this.process = process;
    this.standby = standby;
    this.endpoints = endpoints;
    this.changingRole = changingRole;
  }

  /** Forbids an automatic restart of etcd if this node must check its role first. */
  synchronized void guard() {
    try {
      if (standby.guardsStart()) {
        process.forbidRestart();
      }
    } catch (E2dException e) {
      LOG.debug("etcd may still start before the framework", e);
    }
  }

  @Override
  public void start(EtcdLaunch launch) throws E2dException {
    boolean readOnly =
        standby.isReadOnlyAtStart(launch.mode(), endpoints.get(), changingRole.getAsBoolean());
    process.start(
        new EtcdLaunch(
            launch.name(),
            launch.mode(),
            launch.initialCluster(),
            launch.token(),
            readOnly,
            launch.clusterVersion()));
  }

  @Override
  public void stop(Duration timeout) throws E2dException {
    process.stop(changingRole.getAsBoolean() ? AT_ONCE : timeout);
  }

  @Override
  public void abort() throws E2dException {
    process.abort();
  }

  @Override
  public void suspend(Duration time) throws E2dException {
    process.suspend(time);
  }

  @Override
  public synchronized void permitRestart(RestartPermit permit) throws E2dException {
    if (!standby.guardsStart() && !process.isReadOnly()) {
      process.permitRestart(permit);
    }
  }

  @Override
  public int configurationStamp() {
    return process.configurationStamp();
  }

  @Override
  public void forbidRestart() throws E2dException {
    process.forbidRestart();
  }

  @Override
  public EtcdProcessState state() {
    return process.state();
  }

  @Override
  public boolean isReadOnly() {
    return process.isReadOnly();
  }

  @Override
  public void admitClients(BooleanSupplier admitted) {
    process.admitClients(admitted);
  }

  @Override
  public String version() throws E2dException {
    return process.version();
  }

  @Override
  public BinaryManager binaryManager() {
    return process.binaryManager();
  }

  @Override
  public Subscription onChange(Runnable listener) {
    return process.onChange(listener);
  }
}
