package sh.crit.e2d.config.internal.model;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.schema.SchemaVersion;

/**
 * Collects all errors and warnings of one configuration load, so that the user can correct them
 * together. Not thread-safe.
 */
public final class Problems {
  /**
   * The maximum number of errors listed. A file that is not a configuration at all has an error in
   * every line.
   */
  private static final int MAX = 50;

  private SchemaVersion version = SchemaVersion.V1ALPHA1;
  private int untold;
  private final List<ConfigurationProblem> errors = new ArrayList<>();
  private final List<ConfigurationProblem> warnings = new ArrayList<>();

  /** Creates a collector for a document whose schema version has not been read yet. */
  public Problems() {}

  /** Creates a collector for a document of this schema version. */
  public Problems(SchemaVersion version) {
    this.version = version;
  }

  /** Sets the document's schema version. Later messages use that version's key names. */
  public void setVersion(SchemaVersion known) {
    version = known;
  }

  /** The version of the document. */
  public SchemaVersion version() {
    return version;
  }

  /** The name of a key in the document, for messages. */
  public String nameOf(Key<?> key) {
    return version.nameOf(key);
  }

  /** Adds a mistake that makes the configuration unusable. */
  public void error(ValueOrigin origin, String message) {
    error(ErrorCode.BAD_CONFIGURATION, origin, message);
  }

  /** Adds a problem that prevents the node from starting. */
  public void error(ErrorCode code, ValueOrigin origin, String message) {
    if (isFull()) {
      untold++;
      return;
    }
    errors.add(new ConfigurationProblem(code, printable(origin), message));
  }

  /** Whether the limit is reached, so that further mistakes are counted but not listed. */
  public boolean isFull() {
    return errors.size() >= MAX;
  }

  /** Adds a mistake if {@code refused} is true, and otherwise a warning. */
  public void add(boolean refused, ValueOrigin origin, String message) {
    if (refused) {
      error(origin, message);
    } else {
      warn(origin, message);
    }
  }

  /** Adds a warning. */
  public void warn(ValueOrigin origin, String message) {
    warnings.add(new ConfigurationProblem(ErrorCode.BAD_CONFIGURATION, printable(origin), message));
  }

  public List<ConfigurationProblem> errors() {
    if (untold == 0) {
      return List.copyOf(errors);
    }
    List<ConfigurationProblem> all = new ArrayList<>(errors);
    all.add(
        new ConfigurationProblem(
            ErrorCode.BAD_CONFIGURATION,
            new ValueOrigin(errors.get(0).origin().source(), 0, ""),
            HumanText.count(untold, "more error") + "; correct the first ones to see them"));
    return List.copyOf(all);
  }

  public List<ConfigurationProblem> warnings() {
    return List.copyOf(warnings);
  }

  /**
   * Makes an origin printable, because keys and file names come from the user and may contain line
   * breaks.
   */
  private static ValueOrigin printable(ValueOrigin origin) {
    return new ValueOrigin(
        MessageText.printable(origin.source()), origin.line(), MessageText.printable(origin.key()));
  }
}
