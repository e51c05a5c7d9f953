package sh.crit.e2d.plugins.internal;

import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.check.BundleIdentity;
import sh.crit.e2d.plugins.internal.deploy.Deployment;

/**
 * A file in {@code plugins/} and its state.
 *
 * @param file the file's name
 * @param identity the name and version of the bundle, if they are known
 * @param state the plugin's state
 * @param reason the reason for the state, as one line that follows the file name in a message
 * @param since when the plugin entered that state
 * @param deployment the bundle that was installed from the file, if there is one
 */
record Plugin(
    String file,
    Optional<BundleIdentity> identity,
    State state,
    String reason,
    Instant since,
    Optional<Deployment> deployment) {

  boolean isActive() {
    return state == State.ACTIVE;
  }
}
