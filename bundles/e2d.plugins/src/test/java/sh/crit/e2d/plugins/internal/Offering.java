package sh.crit.e2d.plugins.internal;

import java.util.List;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.internal.notice.WarningSource;

/** The activator of a test bundle that provides a service of e2d's interfaces. */
public final class Offering implements BundleActivator, WarningSource {
  @Override
  public void start(BundleContext context) {
    System.setProperty(
        Note.PREFIX + context.getBundle().getSymbolicName(),
        context.getBundle().getVersion().toString());
    context.registerService(WarningSource.class, this, null);
  }

  @Override
  public void stop(BundleContext context) {
    System.clearProperty(Note.PREFIX + context.getBundle().getSymbolicName());
  }

  @Override
  public List<String> warnings() {
    return List.of();
  }
}
