package sh.crit.e2d.config.internal.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.Setting;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.model.SharedSettings;
import sh.crit.e2d.config.internal.values.RememberedSettings;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Compares the effective values before and after {@code config set} or {@code config unset}.
 *
 * @param before the state before the command; empty if the configuration was invalid
 */
record ChangeEffects(
    Optional<Settings.State> before, Settings.State after, PluginSettings plugins) {
  /** The new value of a key, and when it takes effect. */
  ChangeReport.Result of(SettingChange change, boolean written) {
    SettingTable.Row row = table(after).row(change);
    ChangeReport.When when = ChangeReport.When.NOW;
    if (!after.running()) {
      when = ChangeReport.When.START;
    } else if (row.waits()) {
      when = ChangeReport.When.RESTART;
    } else if (written
        && change.key().effect() == Key.Effect.IN_TURN
        && !after.inForce().configuration().isCompanion()) {
      when = ChangeReport.When.IN_TURN;
    }
    String previous =
        before
            .map(state -> table(state).row(change))
            .map(old -> old.value().equals(row.value()) ? old.atRestart() : old.value())
            .orElse("");
    return new ChangeReport.Result(
        row.key(),
        row.atRestart(),
        previous,
        when.name().toLowerCase(Locale.ROOT),
        SharedSettings.isShared(change.key())
            && after.atRestart().configuration().requiredClusterSize() > 1);
  }

  /**
   * Returns the keys and map entries that have changed although the command does not specify them.
   */
  List<ChangeReport.Result> besides(List<SettingChange> named) {
    if (before.isEmpty()) {
      return List.of();
    }
    return Keys.all().stream()
        .flatMap(this::parts)
        .filter(this::hasChanged)
        .filter(part -> named.stream().noneMatch(change -> shows(change, part)))
        .map(part -> of(part, true))
        .toList();
  }

  /**
   * Whether the report of the change {@code named} already shows the key or map entry {@code part}.
   * The new value of a whole map does not show which entries were removed.
   */
  private boolean shows(SettingChange named, SettingChange part) {
    return named.overlaps(part)
        && (!named.entry().isEmpty()
            || part.valueIn(after.atRestart().configuration()).isPresent());
  }

  /** Describes how the change increases the risk of data loss, now or after the next restart. */
  List<String> risks() {
    return before.stream()
        .flatMap(old ->
            Stream.of(
                DataRisks.between(old.inForce().configuration(), after.inForce().configuration()),
                DataRisks.between(
                    old.atRestart().configuration(), after.atRestart().configuration())))
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /**
   * Returns warnings about unset keys for which the node still uses a remembered value, and about
   * data that would be left in the previous data directory.
   */
  List<String> notes(List<SettingChange> named) {
    Stream<String> kept =
        named.stream()
            .filter(change -> after.atRestart().isRemembered(change.key()))
            .map(change -> RememberedSettings.describe(after.atRestart(), change.key()));
    Path next = after.atRestart().configuration().dataDir();
    Stream<String> leftBehind =
        before.stream()
            .map(old -> old.inForce().configuration().dataDir())
            .filter(old -> SettingChange.keys(named).contains(Keys.DATA_DIR) && !old.equals(next))
            .filter(old -> Files.exists(new NodeFiles(old).database()))
            .map(old ->
                "after it is stopped, the node waits until you have moved its data from %s to %s"
                    .formatted(old, next));
    return Stream.concat(kept, leftBehind).toList();
  }

  private Stream<SettingChange> parts(Key<?> key) {
    Stream<String> entries =
        key.shape().hasEntries()
            ? Stream.of(before.orElseThrow(), after)
                .flatMap(state -> table(state).entries(key).stream())
            : Stream.of("");
    return entries.distinct().map(entry -> new SettingChange(key, entry, Optional.empty()));
  }

  private boolean hasChanged(SettingChange part) {
    return !values(before.orElseThrow(), part).equals(values(after, part));
  }

  private static List<Optional<String>> values(Settings.State state, SettingChange part) {
    return Stream.of(state.inForce(), state.atRestart())
        .map(loaded -> part.valueIn(loaded.configuration()).map(Setting::text))
        .toList();
  }

  private SettingTable table(Settings.State state) {
    return new SettingTable(state, plugins);
  }
}
