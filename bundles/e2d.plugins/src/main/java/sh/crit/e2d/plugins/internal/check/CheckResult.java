package sh.crit.e2d.plugins.internal.check;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.internal.node.PluginView;

/** The result of checking a jar. */
public sealed interface CheckResult {
  /**
   * The jar may be installed.
   *
   * @param identity what its manifest says
   * @param copy a copy of the jar that nobody else writes to
   * @param digest SHA-256 of the whole file
   */
  record Accepted(BundleIdentity identity, Path copy, String digest) implements CheckResult {}

  /**
   * The jar must not be installed.
   *
   * @param state INCOMPLETE or REFUSED
   * @param reason one line that follows the file name in a message
   * @param identity the identity from the manifest, if that can be read
   * @param digest SHA-256 of the whole file, if it can be read
   */
  record Refused(
      PluginView.State state,
      String reason,
      Optional<BundleIdentity> identity,
      Optional<String> digest)
      implements CheckResult {
    /** Returns the refusal of a file whose content was not read. */
    public static Refused unread(String reason) {
      return new Refused(PluginView.State.REFUSED, reason, Optional.empty(), Optional.empty());
    }
  }
}
