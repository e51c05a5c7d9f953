package sh.crit.e2d.plugins.internal.deploy;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.common.text.HumanText;

/**
 * Calls into OSGi bundles with a time limit, because such a call may never return. A bundle that
 * hangs is not called again, because the framework holds its lock and further calls would hang as
 * well.
 */
final class TimeLimitedCalls {
  private static final String REMEDY = "; remove its file and restart the node";

  private final Duration timeout;
  private final Set<Long> hanging = ConcurrentHashMap.newKeySet();

  TimeLimitedCalls(Duration timeout) {
    this.timeout = timeout;
  }

  /** A call that starts or stops a bundle, or makes a change that bundles are notified of. */
  @FunctionalInterface
  interface Call {
    void run() throws BundleException;
  }

  /**
   * Calls a bundle on another thread, and stops waiting after the timeout.
   *
   * @throws BundleException if the call fails, or if this or an earlier call does not return
   */
  void run(Bundle bundle, Call call) throws BundleException {
    check(bundle);
    try {
      run(bundle.getSymbolicName(), call);
    } catch (TimeoutException e) {
      hanging.add(bundle.getBundleId());
      throw new BundleException(
          bundle.getSymbolicName()
              + " has not returned for "
              + HumanText.duration(timeout)
              + REMEDY);
    }
  }

  /**
   * Makes a change to the framework on another thread, and stops waiting after the timeout. The
   * change may hang, because the framework notifies its listeners synchronously.
   *
   * @param what describes the change; it follows "the framework has not" in the error message
   * @throws BundleException if the call fails, or if a listener does not return
   */
  void change(String what, Call call) throws BundleException {
    try {
      run("framework", call);
    } catch (TimeoutException e) {
      throw new BundleException(
          "the framework has not "
              + what
              + " within "
              + HumanText.duration(timeout)
              + ": a bundle that listens to this change hangs; remove the newest plugin and restart"
              + " the node");
    }
  }

  private void run(String name, Call call) throws BundleException, TimeoutException {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          call.run();
          return null;
        });
    DaemonThreads.start("e2d-plugin-" + name, task);
    try {
      task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BundleException("interrupted", e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw cause instanceof BundleException known
          ? known
          : new BundleException(JavaInstallation.describe(cause), cause);
    }
  }

  /**
   * Checks that a bundle may be called.
   *
   * @throws BundleException if an earlier call into it has not returned
   */
  void check(Bundle bundle) throws BundleException {
    if (hanging.contains(bundle.getBundleId())) {
      throw new BundleException(
          bundle.getSymbolicName() + " has not returned from an earlier call" + REMEDY);
    }
  }
}
