package sh.crit.e2d.internal.etcd.process;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.EtcdProcessState;

/**
 * The local etcd, a child process that outlives e2d.
 *
 * <p><b>Lifecycle.</b> If an earlier e2d process left an etcd running on this data directory, the
 * service adopts it before being registered. It identifies that etcd by process ID, start time and
 * command. When the service is unregistered, etcd keeps running; only {@link #stop} stops it.
 *
 * <p><b>Threading.</b> Methods may be called from any thread and are synchronized. Listeners are
 * called on the service's own thread and must return at once.
 *
 * <p><b>Errors.</b> Problems that the user can solve (missing binary, address in use, unwritable
 * directory) cause an {@link E2dException} with the matching code. An exit of etcd is shown by
 * {@link #state}, never by an exception.
 *
 * <p><b>Cancellation.</b> {@link #start} returns as soon as the process is launched; {@link #stop}
 * is bounded by its timeout.
 */
public interface EtcdProcess {
  /**
   * Starts etcd.
   *
   * @throws E2dException PRECONDITION_FAILED if etcd is already running, the data directory does
   *     not fit the mode, or the only available version cannot follow the one that ran last;
   *     ETCD_MISSING, STORAGE_UNUSABLE, ADDRESS_IN_USE
   */
  void start(EtcdLaunch launch) throws E2dException;

  /**
   * Stops the process, and kills it after the timeout. Returns when it has exited; does nothing if
   * none is running.
   *
   * @param timeout how long to wait before the process is killed
   * @throws E2dException FAILED if it could not be stopped
   */
  void stop(Duration timeout) throws E2dException;

  /**
   * Kills a hung process, after requesting its stack dump, which is kept in a file.
   *
   * @throws E2dException FAILED if it could not be killed
   */
  void abort() throws E2dException;

  /**
   * Suspends the process for a time, and returns when it runs again. It resumes even if e2d exits
   * meanwhile.
   *
   * @throws E2dException FAILED if that is not possible
   */
  void suspend(Duration time) throws E2dException;

  /** The current state; never blocks. */
  EtcdProcessState state();

  /** Whether etcd runs, and was started {@link EtcdLaunch#readOnly}. */
  boolean isReadOnly();

  /**
   * Sets the condition under which the clients of a {@link #isReadOnly read-only} etcd get data.
   * They get no data until this method has been called. If the condition is false at the time of
   * the call, their connections are closed.
   *
   * @param admitted evaluated after etcd has sent data and before a client gets it, on any thread
   */
  void admitClients(BooleanSupplier admitted);

  /**
   * Returns the version of the running etcd, for example {@code 3.5.30}. If none is running,
   * returns the version that {@link #start} would execute.
   *
   * @throws E2dException ETCD_MISSING if there is no binary or it cannot be executed
   */
  String version() throws E2dException;

  /**
   * Allows the next e2d process to start etcd before it does anything else. Replaces any earlier
   * permit.
   *
   * @throws E2dException STORAGE_UNUSABLE
   */
  void permitRestart(RestartPermit permit) throws E2dException;

  /**
   * Returns a number that changes with the configuration. After a change, the caller must call
   * {@code permitRestart} again.
   */
  int configurationStamp();

  /**
   * Durably revokes the restart permit, so that not even a power failure brings it back.
   *
   * @throws E2dException STORAGE_UNUSABLE
   */
  void forbidRestart() throws E2dException;

  /** Returns the manager of the binary and settings that {@link #start} uses. */
  BinaryManager binaryManager();

  /**
   * Calls the listener at each change of {@link #state}.
   *
   * @return the subscription, which the caller closes to unsubscribe
   */
  Subscription onChange(Runnable listener);

  /** A subscription that ends when closed. */
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
