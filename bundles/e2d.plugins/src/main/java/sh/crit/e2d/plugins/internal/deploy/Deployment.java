package sh.crit.e2d.plugins.internal.deploy;

import java.util.Optional;
import org.osgi.framework.Bundle;

/**
 * An OSGi bundle that was installed or replaced by a plugin.
 *
 * @param bundle the bundle
 * @param content its current content
 * @param shipped the original content if the plugin has replaced one of e2d's own bundles
 * @param touched the bundle's modification time after this deployment, which reveals changes by
 *     other code
 */
public record Deployment(
    Bundle bundle, BundleContent content, Optional<BundleContent> shipped, long touched) {
  /** Whether other code has changed the bundle since this deployment. */
  public boolean isModified() {
    return isUninstalled() || bundle.getLastModified() != touched;
  }

  public boolean isUninstalled() {
    return bundle.getState() == Bundle.UNINSTALLED;
  }

  /** Whether the bundle is active, or will be as soon as it is used. */
  public boolean isActive() {
    return bundle.getState() == Bundle.ACTIVE || bundle.getState() == Bundle.STARTING;
  }

  /**
   * Whether a requirement of the bundle is missing. Always false for a replacement of one of e2d's
   * own bundles, because such a bundle may simply not have been started yet.
   */
  public boolean isUnresolved() {
    return shipped.isEmpty() && bundle.getState() == Bundle.INSTALLED;
  }
}
