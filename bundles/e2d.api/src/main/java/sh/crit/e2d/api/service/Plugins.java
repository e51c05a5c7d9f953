package sh.crit.e2d.api.service;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The plugins of a running appliance. Any thread; returns at once. */
@ProviderType
public interface Plugins {
  /**
   * The files of {@code plugins/} by name, then the appliance's own bundles that provide something.
   */
  List<PluginView> plugins();
}
