package sh.crit.e2d.core.internal.osgi;

import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the OSGi framework on another thread, so that the request to stop still gets a response.
 */
final class FrameworkStop {

  private static final Logger LOG = LoggerFactory.getLogger(FrameworkStop.class);

  private FrameworkStop() {}

  static void begin(BundleContext context) {
    new Thread(() -> stop(context), "e2d-shutdown").start();
  }

  private static void stop(BundleContext context) {
    try {
      context.getBundle(Constants.SYSTEM_BUNDLE_ID).stop();
    } catch (BundleException e) {
      LOG.error("etcd is stopped, but the framework does not stop", e);
    } catch (IllegalStateException e) {
      LOG.debug("the framework is stopping already");
    }
  }
}
