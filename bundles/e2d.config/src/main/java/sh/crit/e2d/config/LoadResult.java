package sh.crit.e2d.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.schema.SchemaVersion;
import sh.crit.e2d.config.internal.values.Interpreter;

/** The result of reading a configuration: a valid one, or all its mistakes. */
public sealed interface LoadResult {
  /** All mistakes, in the order of the source. Empty if and only if the configuration is valid. */
  List<ConfigurationProblem> problems();

  /** Findings that do not prevent a start, one line each, without secrets. */
  List<ConfigurationProblem> warnings();

  /**
   * The valid configuration.
   *
   * @throws E2dException BAD_CONFIGURATION with one line for each problem
   */
  Configuration configuration() throws E2dException;

  /** Returns this result with more mistakes and warnings. Any mistake makes it a rejection. */
  default LoadResult with(List<ConfigurationProblem> mistakes, List<ConfigurationProblem> notes) {
    List<ConfigurationProblem> warnings =
        Stream.concat(warnings().stream(), notes.stream()).toList();
    return this instanceof Loaded loaded && mistakes.isEmpty()
        ? new Loaded(
            loaded.configuration(),
            loaded.version(),
            loaded.origins(),
            loaded.given(),
            loaded.label(),
            warnings)
        : new Rejected(Stream.concat(problems().stream(), mistakes.stream()).toList(), warnings);
  }

  /**
   * A valid configuration.
   *
   * @param configuration the configuration
   * @param version the schema version of the source, or the first version if the source has none
   * @param origins where each key was set. Keys with their default are absent, except for a
   *     detected {@code host}, whose entry says why that address was chosen
   * @param given the values as written in the source and the environment
   * @param label the name of the source in messages
   * @param warnings see {@link LoadResult#warnings}
   */
  record Loaded(
      Configuration configuration,
      SchemaVersion version,
      Map<Key<?>, ValueOrigin> origins,
      Map<Key<?>, GivenValue> given,
      String label,
      List<ConfigurationProblem> warnings)
      implements LoadResult {
    public Loaded {
      origins = Map.copyOf(origins);
      given = Map.copyOf(given);
      warnings = List.copyOf(warnings);
    }

    @Override
    public List<ConfigurationProblem> problems() {
      return List.of();
    }

    /**
     * Returns a copy with the values that the running node uses. They may differ from the
     * configured values until the node restarts.
     */
    public Loaded with(Configuration inForce) {
      return new Loaded(inForce, version, origins, given, label, warnings);
    }

    /** Whether the advertised address was detected on this machine instead of being configured. */
    public boolean isHostDetected() {
      return Optional.ofNullable(origins.get(Keys.HOST))
          .filter(origin -> origin.source().equals(Interpreter.DETECTED))
          .isPresent();
    }

    /**
     * Whether the key is not set, and has the value that the node remembers from an earlier run.
     */
    public boolean isRemembered(Key<?> key) {
      return origin(key).source().equals(ValueOrigin.REMEMBERED);
    }

    /** Returns where the key was set. For a default, returns the source without a line number. */
    public ValueOrigin origin(Key<?> key) {
      ValueOrigin given = origins.get(key);
      return given != null ? given : new ValueOrigin(label, 0, version.nameOf(key));
    }

    /**
     * Returns the origin of a key or a whole section, given its name in the newest schema version.
     */
    public ValueOrigin origin(String name) {
      return Keys.all().stream()
          .filter(key -> key.fullName().equals(name))
          .findFirst()
          .map(this::origin)
          .orElseGet(() -> new ValueOrigin(label, 0, name));
    }
  }

  /**
   * An unusable configuration.
   *
   * @param problems not empty
   * @param warnings see {@link LoadResult#warnings}
   */
  record Rejected(List<ConfigurationProblem> problems, List<ConfigurationProblem> warnings)
      implements LoadResult {
    public Rejected {
      problems = List.copyOf(problems);
      warnings = List.copyOf(warnings);
      if (problems.isEmpty()) {
        throw new IllegalArgumentException("a rejection needs a problem");
      }
    }

    @Override
    public Configuration configuration() throws E2dException {
      throw error();
    }

    /** Returns an exception whose message has one line for each problem. */
    E2dException error() {
      return new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "config.load",
          problems.get(0).origin().source(),
          problems.stream().map(ConfigurationProblem::toString).collect(Collectors.joining("\n")));
    }
  }
}
