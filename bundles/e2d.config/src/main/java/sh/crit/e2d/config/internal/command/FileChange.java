package sh.crit.e2d.config.internal.command;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.ConfigurationSource;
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
import sh.crit.e2d.spi.command.Call;

/**
 * One call of {@code config set} or {@code config unset}. It validates the changes, asks the
 * command's client to write them to the file, and then applies them to the node, if one is running.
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
    Optional<Settings.State> before = stateIfValid();
    boolean differs = !edited.equals(content.text());
    if (differs) {
      call.editor().apply(new EditRequest(file, content.digest(), changes).words());
    }
    settings.adopt(changes);
    ChangeEffects effects = new ChangeEffects(before, settings.state(), settings.plugins());
    List<String> warnings =
        new ArrayList<>(
            result.warnings().stream().map(ConfigurationProblem::toString).distinct().toList());
    warnings.addAll(effects.notes(changes));
    if (before.isEmpty()) {
      warnings.add(
          "the file was invalid before, so effects on other keys and new risks to the data are not listed; check the values with e2d config show");
    }
    return new ChangeReport(
        file.toString(),
        differs,
        changes.stream().map(change -> effects.of(change, differs)).toList(),
        effects.besides(changes),
        effects.risks(),
        warnings);
  }

  /** Returns the current state; empty if the file has a mistake, which this change corrects. */
  private Optional<Settings.State> stateIfValid() {
    try {
      return Optional.of(settings.state());
    } catch (E2dException e) {
      return Optional.empty();
    }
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
   * Refuses to unset a key that comes from an environment variable, or to change a single entry of
   * its map. The file can only override the variable's whole value.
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

  /**
   * Describes the first problem with a changed key, or else the first of all problems. For a
   * changed key, the line number is omitted, because the new line has not been written to the file.
   */
  private String first(List<ConfigurationProblem> problems) {
    for (ConfigurationProblem problem : problems) {
      if (problem.isAbout(SettingChange.keys(changes))) {
        return problem.origin().key() + ": " + problem.message();
      }
    }
    return problems.get(0).toString();
  }
}
