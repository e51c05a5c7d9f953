package sh.crit.e2d.config.internal.osgi;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.common.text.ShellQuoting;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.internal.node.EffectiveConfiguration;

/** The changes that were made in Config Admin, and that the file does not have yet. */
record DirectChanges(List<SettingChange> all) {
  static final DirectChanges NONE = new DirectChanges(List.of());

  DirectChanges {
    all = List.copyOf(all);
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Adds later changes, which replace earlier changes of the same values. */
  DirectChanges and(List<SettingChange> later) {
    return new DirectChanges(Stream.concat(without(later).all.stream(), later.stream()).toList());
  }

  DirectChanges without(List<SettingChange> others) {
    return only(change -> others.stream().noneMatch(change::overlaps));
  }

  /** Returns the changes whose keys an edit of the file has not touched. */
  DirectChanges untouched(LoadResult.Loaded before, LoadResult.Loaded after) {
    return only(change -> written(change, before).equals(written(change, after)));
  }

  private static Optional<Object> written(SettingChange change, LoadResult.Loaded in) {
    return Optional.ofNullable(in.given().get(change.key()))
        .map(value ->
            change.entry().isEmpty() ? value.content() : value.entries().get(change.entry()));
  }

  /** Returns the changes whose values differ from the file's. */
  DirectChanges effective(Configuration file, Configuration changed) {
    return only(change -> !change.valueIn(file).equals(change.valueIn(changed)));
  }

  private DirectChanges only(Predicate<SettingChange> kept) {
    return new DirectChanges(all.stream().filter(kept).toList());
  }

  /**
   * Returns a warning that includes the command to save these changes. A secret is shown as "-",
   * which makes the command read it from standard input.
   */
  Optional<String> warning(Predicate<SettingChange> secret) {
    List<String> set = new ArrayList<>();
    List<String> unset = new ArrayList<>();
    for (SettingChange change : all) {
      String name = ShellQuoting.word(change.name());
      change
          .text()
          .ifPresentOrElse(
              text -> set.add(name + " " + (secret.test(change) ? "-" : ShellQuoting.word(text))),
              () -> unset.add(name));
    }
    String command =
        set.isEmpty()
            ? "unset " + String.join(" ", unset)
            : "set "
                + String.join(" ", set)
                + (unset.isEmpty() ? "" : " --unset " + String.join(",", unset));
    return Optional.of(
            EffectiveConfiguration.UNSAVED
                + this
                + "; a restart or a restore would not use the change; save it with: e2d config "
                + command)
        .filter(any -> !isEmpty());
  }

  /** Whether the backups go to a store that the file does not specify. */
  boolean changesStore() {
    return all.stream()
        .map(SettingChange::name)
        .anyMatch(List.of("snapshot.file", "snapshot.secondary", "snapshot.s3.endpoint")::contains);
  }

  /** The names of the keys. */
  @Override
  public String toString() {
    return all.stream().map(SettingChange::name).collect(Collectors.joining(", "));
  }
}
