package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.internal.model.LiveUpdate;

/** Warnings about a configuration that is not, or not fully, active; one line each. */
final class Notices {
  /** The keys that do not change while etcd keeps running. */
  private static final List<String> OF_ETCD =
      Stream.of(Keys.DATA_DIR, Keys.HOST, Keys.LISTEN_CLIENT, Keys.LISTEN_PEER)
          .map(Key::fullName)
          .toList();

  /** The maximum number of mistakes that are shown. */
  private static final int MAX = 10;

  private Notices() {}

  /**
   * Returns the warnings for a configuration with mistakes.
   *
   * @param previous whether a previous configuration is active
   */
  static List<String> rejected(List<ConfigurationProblem> problems, boolean previous) {
    String consequence =
        previous
            ? "; rejected, the previous configuration stays active"
            : "; rejected, and no configuration is active until this is corrected";
    List<String> lines =
        new ArrayList<>(
            problems.stream().limit(MAX).map(problem -> problem + consequence).toList());
    if (problems.size() > MAX) {
      lines.add(
          problems.get(0).origin().source()
              + ": there are more errors; correct the first ones to see them");
    }
    return lines;
  }

  /** Returns the warnings for valid changes that need a restart. */
  static List<String> waiting(LoadResult.Loaded loaded, List<LiveUpdate.Change> waiting) {
    return waiting.stream()
        .map(change ->
            loaded.origin(change.key())
                + " changed from "
                + change.from()
                + " to "
                + change.to()
                + "; takes effect after "
                + (OF_ETCD.contains(change.key())
                    ? "a restart of the node: systemctl restart e2d, or bin/stop and bin/start"
                    : "a restart of e2d: e2d detach, and without systemd also bin/start"))
        .toList();
  }

  /** Returns the warning for a file that is missing, unreadable or empty. */
  static String gone(String file, String problem) {
    return file
        + " "
        + problem
        + "; its last content stays active while the node runs; restore the file before the next"
        + " start";
  }

  /** Returns the warning for a valid configuration that Config Admin could not store. */
  static String notHandedOn(String label, IOException cause) {
    return label
        + ": cannot be applied: "
        + cause.getMessage()
        + "; the previous configuration stays active; save the file again";
  }

  /** Returns the warning for a change in Config Admin that was not accepted. */
  static String takenBack(String what, String why) {
    return "a change of "
        + what
        + " in Config Admin was reverted: "
        + why
        + "; change settings with e2d config set";
  }
}
