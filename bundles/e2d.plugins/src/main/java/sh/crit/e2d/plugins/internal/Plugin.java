package sh.crit.e2d.plugins.internal;

import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.check.BundleIdentity;
import sh.crit.e2d.plugins.internal.deploy.Deployment;

/**
 * A file of {@code plugins/} and its state.
 *
 * @param file its name
 * @param identity name and version of the bundle, if they are known
 * @param state its state
 * @param reason the reason for the state, one line that continues after the name of the file
 * @param since when it got that state
 * @param deployment the bundle that was made from it, if there is one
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
