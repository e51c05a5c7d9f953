package sh.crit.e2d.config.internal.command;

import java.util.List;
import java.util.Locale;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/**
 * The result of {@code config set} and {@code config unset}.
 *
 * @param written whether the file had to be changed
 * @param changes the keys that the command specifies
 * @param alsoChanged the other keys whose effective values have changed
 * @param risks the ways in which the change increases the risk of data loss
 */
record ChangeReport(
    String file,
    boolean written,
    List<Result> changes,
    List<Result> alsoChanged,
    List<String> risks,
    List<String> warnings) {

  /** When a value takes effect. */
  enum When {
    NOW("is in effect"),
    IN_TURN(
        "takes effect when the node has restarted its etcd, which happens automatically, one node at a time"),
    RESTART("takes effect at the next restart of e2d"),
    START("takes effect when the node starts");

    private final String words;

    When(String words) {
      this.words = words;
    }
  }

  /**
   * The result for one key.
   *
   * @param effect a {@link When} in lower case
   * @param sameOnAllNodes whether all nodes of a cluster need the same value
   */
  record Result(String key, String value, String previous, String effect, boolean sameOnAllNodes) {
    private void print(TextBuilder page, String what) {
      When when = When.valueOf(effect.toUpperCase(Locale.ROOT));
      page.copyable(
          when == When.NOW ? TextStyle.GOOD : TextStyle.PLAIN,
          key + what + ". This " + when.words + ".");
    }

    boolean isNewStore() {
      boolean url = key.equals(Keys.SNAPSHOT_FILE.fullName()) && !value.isEmpty();
      return (url || key.equals(Keys.S3_ENDPOINT.fullName()))
          && effect.equals("now")
          && !value.equals(previous);
    }
  }

  String text(TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    for (Result each : changes) {
      each.print(page, each.value().isEmpty() ? " is not set" : " is " + each.value());
    }
    for (Result each : alsoChanged) {
      each.print(
          page,
          " also changes, from "
              + SettingTable.word(each.previous())
              + " to "
              + SettingTable.word(each.value()));
    }
    page.copyable(
        TextStyle.PLAIN, written ? "Saved in " + file + "." : file + " needed no change.");
    List<String> shared = changes.stream().filter(Result::sameOnAllNodes).map(Result::key).toList();
    if (!shared.isEmpty()) {
      page.line(TextStyle.PLAIN, "Give all nodes the same " + String.join(", ", shared) + ".");
    }
    if (changes.stream().anyMatch(Result::isNewStore)) {
      page.line(
          TextStyle.PLAIN,
          "A restore now looks only in the new store; "
              + screen.caller()
              + "snapshot status shows whether it has a backup, and "
              + screen.caller()
              + "snapshot takes one.");
    }
    return page.list("More data is now at risk", TextStyle.WARN, risks)
        .list("Warnings", TextStyle.WARN, warnings)
        .text();
  }
}
