package sh.crit.e2d.config.internal.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.edit.DocumentEditor;
import sh.crit.e2d.config.internal.edit.EditRequest;
import sh.crit.e2d.config.internal.edit.FileContent;
import sh.crit.e2d.config.internal.edit.Refusals;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.SharedSettings;
import sh.crit.e2d.spi.command.Call;

/**
 * One call of {@code config set} or {@code config unset}: checks it, has it written, and applies
 * it.
 */
record FileChange(Settings settings, List<SettingChange> changes) {

  ChangeReport make(Call call) throws E2dException {
    if (!(settings.source() instanceof ConfigurationSource.File source)) {
      throw Refusals.noFile(settings.source(), changes);
    }
    Path file = source.path();
    FileContent content = FileContent.read(file);
    DocumentEditor editor = new DocumentEditor(file);
    Draft written = editor.values(content.text());
    for (SettingChange change : changes) {
      requireDeclared(change);
      requireNotOfEnvironment(change, written);
    }
    String edited = editor.edit(content.text(), changes);
    LoadResult result = settings.check(new ConfigurationSource.Edited(file, edited), changes);
    if (!result.problems().isEmpty()) {
      throw Refusals.refused(first(result.problems()));
    }
    boolean differs = !edited.equals(content.text());
    if (differs) {
      call.editor().apply(new EditRequest(file, content.digest(), changes).words());
    }
    settings.adopt(changes);
    SettingTable table = new SettingTable(settings.state(), settings.plugins());
    return new ChangeReport(
        file.toString(),
        differs,
        changes.stream().map(change -> result(change, table, differs)).toList(),
        result.warnings().stream().map(ConfigurationProblem::toString).distinct().toList());
  }

  private void requireDeclared(SettingChange change) throws E2dException {
    if (change.text().filter("-"::equals).isPresent()) {
      throw Refusals.refused(
          change
              + ": only the command line reads a value from standard input; write the value itself");
    }
    Draft draft = new Draft();
    change.applyTo(draft, new ValueOrigin("", 0, ""));
    for (String name :
        draft.value(Keys.PLUGIN_SETTINGS).map(GivenValue::entries).orElse(Map.of()).keySet()) {
      if (settings.plugins().find(name).isEmpty()) {
        throw Refusals.refused(
            change.key()
                + "."
                + MessageText.printable(name)
                + " "
                + settings.plugins().unknown(name));
      }
    }
  }

  /**
   * The file overrides a variable, but only as a whole: it can neither remove its value, nor change
   * one of its entries.
   */
  private void requireNotOfEnvironment(SettingChange change, Draft written) throws E2dException {
    if (written.has(change.key()) || (change.text().isPresent() && change.entry().isEmpty())) {
      return;
    }
    Optional<String> variable =
        change.key().variables().stream()
            .filter(name -> !settings.environment().getOrDefault(name, "").isBlank())
            .findFirst();
    if (variable.isPresent()) {
      throw Refusals.inEnvironment(change.key(), variable.get());
    }
  }

  /** A problem with a new value is told without its line, which the file has not got. */
  private String first(List<ConfigurationProblem> problems) {
    for (ConfigurationProblem problem : problems) {
      String key = problem.origin().key();
      if (changes.stream()
          .flatMap(change -> change.key().names())
          .anyMatch(name -> key.matches(Pattern.quote(name) + "([.\\[].*)?"))) {
        return key + ": " + problem.message();
      }
    }
    return problems.get(0).toString();
  }

  private static ChangeReport.Result result(
      SettingChange change, SettingTable table, boolean written) {
    SettingTable.Row row = table.row(change);
    ChangeReport.When when = ChangeReport.When.NOW;
    if (!table.state().running()) {
      when = ChangeReport.When.START;
    } else if (row.waits()) {
      when = ChangeReport.When.RESTART;
    } else if (written
        && change.key().effect() == Key.Effect.IN_TURN
        && !table.state().inForce().configuration().isCompanion()) {
      when = ChangeReport.When.IN_TURN;
    }
    return new ChangeReport.Result(
        row.key(),
        row.atRestart(),
        when.name().toLowerCase(Locale.ROOT),
        SharedSettings.isShared(change.key())
            && table.state().atRestart().configuration().requiredClusterSize() > 1);
  }
}
