package sh.crit.e2d.config.internal.edit;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.yaml.snakeyaml.error.YAMLException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.schema.SchemaVersion;

/**
 * Edits the text of a configuration, and parses the result to verify that only the requested values
 * have changed.
 */
public final class DocumentEditor {
  private static final ValueOrigin NOWHERE = new ValueOrigin("", 0, "");

  private final Path file;

  /** The values that a text sets, and its syntax problems. */
  private record Reading(Draft draft, Problems problems, boolean understood) {}

  public DocumentEditor(Path file) {
    this.file = file;
  }

  /** The values that a text sets. */
  public Draft values(String text) {
    return read(text).draft();
  }

  /**
   * Returns the text with the changes applied.
   *
   * @throws E2dException BAD_CONFIGURATION with a one-line message if the text cannot be edited
   */
  public String edit(String text, List<SettingChange> changes) throws E2dException {
    Reading before = read(text);
    if (!before.understood()) {
      throw refused(before.problems().errors().get(0) + "; correct that in the file first");
    }
    Draft wanted = new Draft();
    before.draft().values().forEach(wanted::set);
    changes.forEach(change -> change.applyTo(wanted, NOWHERE));
    List<Key<?>> keys = changes.stream().<Key<?>>map(SettingChange::key).distinct().toList();
    // Try the newest schema version first, so that a text without apiVersion gets the newest key
    // names unless its other keys require v1alpha1.
    for (SchemaVersion version : List.of(SchemaVersion.NEWEST, SchemaVersion.V1ALPHA1)) {
      Optional<String> edited = edit(text, before.draft(), wanted, keys, version);
      if (edited.isPresent() && isExactly(read(edited.get()), wanted, before)) {
        return edited.get();
      }
    }
    for (Key<?> key : keys) {
      if (!before.problems().version().keys().containsValue(key) && wanted.has(key)) {
        throw refused(
            key
                + " is not a key of v1alpha1, which "
                + file
                + " has; convert the file with e2d config convert first");
      }
    }
    throw refused(
        file
            + " is written in a way that this command cannot change safely, for example with an anchor; change "
            + changes.get(0)
            + " there with an editor");
  }

  private static Optional<String> edit(
      String text, Draft before, Draft wanted, List<Key<?>> keys, SchemaVersion version) {
    String edited = text;
    try {
      // Add keys before removing any. Otherwise a section could become empty, be removed, and be
      // added again in a different place.
      for (Key<?> key : keys.stream().sorted(Comparator.comparing(k -> !wanted.has(k))).toList()) {
        if (!before
            .value(key)
            .map(GivenValue::content)
            .equals(wanted.value(key).map(GivenValue::content))) {
          YamlEditor editor = new YamlEditor(edited, key, version.nameOf(key));
          editor.change(before.value(key), wanted.value(key));
          edited = editor.text();
        }
      }
    } catch (YAMLException | IndexOutOfBoundsException | NoSuchElementException e) {
      return Optional.empty();
    }
    // Never leave the file empty, because a running node assumes that an empty file is being
    // replaced.
    boolean emptied = edited.isEmpty() && !text.isEmpty();
    return Optional.of(emptied ? "apiVersion: " + version.apiVersion() + "\n" : edited);
  }

  private static boolean isExactly(Reading after, Draft wanted, Reading before) {
    return after.understood()
        && mistakes(before).containsAll(mistakes(after))
        && Keys.all().stream()
            .allMatch(key ->
                after
                    .draft()
                    .value(key)
                    .map(GivenValue::content)
                    .equals(wanted.value(key).map(GivenValue::content)));
  }

  /** Returns the errors without their line numbers, which an edit changes. */
  private static List<String> mistakes(Reading reading) {
    return reading.problems().errors().stream()
        .map(each -> each.origin().key() + each.message())
        .toList();
  }

  private Reading read(String text) {
    Problems problems = new Problems();
    Draft draft = new Draft();
    boolean understood =
        ConfigurationLoader.readSource(new ConfigurationSource.Edited(file, text), draft, problems);
    return new Reading(draft, problems, understood);
  }

  private E2dException refused(String message) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "config.change", file.toString(), message);
  }
}
