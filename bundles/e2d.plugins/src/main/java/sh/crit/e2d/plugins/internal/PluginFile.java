package sh.crit.e2d.plugins.internal;

import java.time.Clock;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.check.BundleIdentity;
import sh.crit.e2d.plugins.internal.check.CheckResult;
import sh.crit.e2d.plugins.internal.deploy.BundleContent;

/** What PluginReconciler knows about one plugin file. Used by its thread only. */
final class PluginFile {
  private static final Logger LOG = LoggerFactory.getLogger(PluginFile.class);

  private final String file;
  private final Clock clock;
  private FileStamp stamp;
  private boolean checked;
  private boolean missed;
  private boolean failed;
  private Optional<CheckResult> result = Optional.empty();
  private Optional<Plugin> last = Optional.empty();

  PluginFile(String file, Clock clock) {
    this.file = file;
    this.clock = clock;
  }

  String file() {
    return file;
  }

  /** Records the file's metadata; returns whether it is unchanged since the last poll. */
  boolean seen(FileStamp now) {
    boolean same = now.equals(stamp);
    checked = checked && same;
    stamp = now;
    missed = false;
    return same;
  }

  /** Records that the file is missing; returns whether it was also missing at the last poll. */
  boolean missedTwice() {
    boolean before = missed;
    missed = true;
    return before;
  }

  /** Whether the file was checked since its last change. */
  boolean isChecked() {
    return checked;
  }

  /** Marks the file to be checked again. */
  void recheck() {
    checked = false;
  }

  /** Records the result of a check; returns whether the result is new. */
  boolean checked(CheckResult now) {
    boolean same = result.equals(Optional.of(now)) && !failed;
    result = Optional.of(now);
    failed = false;
    // An unreadable file is checked again, because its permissions can change while the file itself
    // does not.
    checked = !(now instanceof CheckResult.Refused refused && refused.digest().isEmpty());
    return !same;
  }

  Optional<CheckResult.Accepted> accepted() {
    return result
        .filter(CheckResult.Accepted.class::isInstance)
        .map(CheckResult.Accepted.class::cast);
  }

  Optional<CheckResult.Refused> refused() {
    return result
        .filter(CheckResult.Refused.class::isInstance)
        .map(CheckResult.Refused.class::cast);
  }

  Optional<BundleIdentity> identity() {
    return accepted()
        .map(CheckResult.Accepted::identity)
        .or(() -> refused().flatMap(CheckResult.Refused::identity));
  }

  Optional<BundleContent> content() {
    return accepted()
        .map(a -> new BundleContent(a.copy(), a.identity().version().toString(), a.digest()));
  }

  /** Whether the plugin waits for something that another plugin may provide. */
  boolean isWaiting() {
    return last.filter(p -> p.state() == State.WAITING).isPresent();
  }

  /** Whether the file's current content has failed to work, in which case it is not retried. */
  boolean hasFailed() {
    return failed;
  }

  /** Records that the file's content does not work. */
  void refuse(String reason) {
    failed = true;
    report(State.REFUSED, reason);
  }

  /** Records that the file may still be being written, without logging a warning. */
  void waitForEnd() {
    last =
        Optional.of(
            new Plugin(
                file,
                Optional.empty(),
                State.INCOMPLETE,
                "was just written; waiting until it is complete",
                clock.instant(),
                Optional.empty()));
  }

  /** Records the state, and logs it if it has changed. */
  void report(State state, String reason) {
    boolean changed =
        last.filter(p -> p.state() == state && p.reason().equals(reason)).isEmpty()
            || !last.get().identity().equals(identity());
    if (!changed) {
      return;
    }
    Instant since =
        last.filter(p -> p.state() == state && p.identity().equals(identity()))
            .map(Plugin::since)
            .orElseGet(clock::instant);
    last = Optional.of(new Plugin(file, identity(), state, reason, since, Optional.empty()));
    if (state == State.ACTIVE) {
      LOG.info(
          "plugin {}: {} is active{}",
          file,
          identity().orElseThrow(),
          reason.isEmpty() ? "" : ", " + reason);
    } else {
      LOG.warn("plugin {} is {}: it {}", file, state.name().toLowerCase(Locale.ROOT), reason);
    }
  }

  Optional<Plugin> last() {
    return last;
  }
}
