package sh.crit.e2d.launcher.internal.framework;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * An OSGi bundle that is installed, but neither resolved nor started until it is needed. Because it
 * is installed, its discovery types and storage schemes are known, and a plugin can replace it.
 * Thread-safe.
 */
final class OnDemandBundle {
  private final List<String> needs;
  private final Bundle bundle;
  private final Start start;
  private boolean started;

  /** Starts the bundle. */
  interface Start {
    void run() throws E2dException;
  }

  OnDemandBundle(List<String> needs, Bundle bundle, Start start) {
    this.needs = needs;
    this.bundle = bundle;
    this.start = start;
  }

  /**
   * Returns the triggers that start this bundle and have the given prefix, such as "storage:". The
   * prefix is removed.
   */
  List<String> needs(String kind) {
    return needs.stream()
        .filter(need -> need.startsWith(kind))
        .map(need -> need.substring(kind.length()))
        .toList();
  }

  /** Starts the bundle on the first call only, so that it stays stopped if an operator stops it. */
  synchronized Bundle load() throws E2dException {
    if (!started) {
      start.run();
      started = true;
    }
    return bundle;
  }

  /** Starts the bundle if necessary, and invokes the method on the service that implements it. */
  Object call(Method method, Object[] arguments) throws Throwable {
    Class<?> type = method.getDeclaringClass();
    for (ServiceReference<?> each : PluginLoader.services(load())) {
      if (List.of((String[]) each.getProperty("objectClass")).contains(type.getName())) {
        try {
          return method.invoke(bundle.getBundleContext().getService(each), arguments);
        } catch (InvocationTargetException e) {
          throw e.getCause();
        }
      }
    }
    String name = bundle.getSymbolicName();
    throw new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "launcher.plugin",
        name,
        "the bundle " + name + " has not started yet or is stopping; try again soon");
  }
}
