package sh.crit.e2d.shell.internal.terminal;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.wiring.FrameworkWiring;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/**
 * Wraps Felix's {@code update} command so that it can update the bundles that the shell itself
 * needs. Updating such a bundle interrupts all sessions, and Felix leaves a bundle stopped after an
 * interrupt, so the update runs on its own thread. That thread also refreshes the dependent
 * bundles, because the shell cannot restart with the old classes, and without a shell nobody could
 * type {@code refresh}.
 */
record BundleUpdate(Function update) implements Function {
  @Override
  public Object execute(CommandSession session, List<Object> arguments) throws Exception {
    FrameworkWiring wiring =
        FrameworkUtil.getBundle(getClass())
            .getBundleContext()
            .getBundle(0)
            .adapt(FrameworkWiring.class);
    FutureTask<Object> task =
        new FutureTask<>(() -> {
          Object answer = update.execute(session, arguments);
          wiring.refreshBundles(null);
          return answer;
        });
    DaemonThreads.start("e2d-bundle-update", task);
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }
}
