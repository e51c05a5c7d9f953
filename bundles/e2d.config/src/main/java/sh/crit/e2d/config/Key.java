package sh.crit.e2d.config;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.config.internal.schema.Pid;
import sh.crit.e2d.config.internal.schema.ValueShape;
import sh.crit.e2d.config.internal.values.Syntax;

/**
 * A configuration key. All keys are declared in {@link Keys}.
 *
 * @param <T> the type of its value
 * @param fullName its name in the newest schema version, with nested keys joined by dots
 * @param alphaName its name in the schema version {@code v1alpha1}; empty if it does not exist
 *     there
 * @param olderNames its previous names, which no schema version uses
 * @param variables its environment variables, of which the first one that is set is used
 * @param fallback its default as written in a file; empty if there is none, or if it is computed
 * @param defaultInWords the manual's description of a computed default
 * @param hidden whether its value is never shown
 * @param properties the property name under which each Config Admin PID gets its value
 * @param meaning its description in the manual, in Markdown
 */
public record Key<T>(
    String fullName,
    Optional<String> alphaName,
    List<String> olderNames,
    List<String> variables,
    Syntax<T> syntax,
    String fallback,
    String defaultInWords,
    Effect effect,
    boolean hidden,
    Map<Pid, String> properties,
    String meaning) {
  /** When a change of the value takes effect. */
  public enum Effect {
    /** Seconds after the file is saved. */
    LIVE,
    /** After a rolling restart of etcd, which the nodes perform automatically. */
    IN_TURN,
    /** At the next start of e2d. Until then, the OSGi bundles keep the previous value. */
    RESTART
  }

  /** All names that the key has or had in a file. */
  public Stream<String> names() {
    return Stream.of(Stream.of(fullName), alphaName.stream(), olderNames.stream())
        .flatMap(each -> each);
  }

  public ValueShape shape() {
    return syntax.shape();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Key<?> key && fullName.equals(key.fullName);
  }

  @Override
  public int hashCode() {
    return fullName.hashCode();
  }

  @Override
  public String toString() {
    return fullName;
  }

  /**
   * Builds a key. Unless specified otherwise, the key has no default and changes take effect live.
   */
  static final class Declaration<T> {
    private final String fullName;
    private final Syntax<T> syntax;
    private final Consumer<Key<?>> declared;
    private final List<String> variables = new ArrayList<>();
    private final List<String> olderNames = new ArrayList<>();
    private final Map<Pid, String> properties = new EnumMap<>(Pid.class);
    private Optional<String> alphaName = Optional.empty();
    private String fallback = "";
    private String defaultInWords = "";
    private Effect effect = Effect.LIVE;
    private boolean hidden;

    Declaration(String fullName, String variable, Syntax<T> syntax, Consumer<Key<?>> declared) {
      this.fullName = fullName;
      this.syntax = syntax;
      this.declared = declared;
      variables.add(variable);
    }

    Declaration<T> byDefault(String written) {
      fallback = written;
      return this;
    }

    Declaration<T> defaultInWords(String words) {
      defaultInWords = words;
      return this;
    }

    /** Declares that {@code v1alpha1} has the key too. Do not add new keys to that version. */
    Declaration<T> inAlpha() {
      return inAlpha(fullName);
    }

    Declaration<T> inAlpha(String name) {
      alphaName = Optional.of(name);
      return this;
    }

    /**
     * Adds the names and variables that the key had in early releases of e2d's Go implementation.
     */
    Declaration<T> formerly(String... names) {
      for (String name : names) {
        (name.startsWith("E2D_") ? variables : olderNames).add(name);
      }
      return this;
    }

    Declaration<T> effect(Effect ofChange) {
      effect = ofChange;
      return this;
    }

    Declaration<T> hidden() {
      hidden = true;
      return this;
    }

    /** Passes the value to these Config Admin PIDs as a property. Durations are in milliseconds. */
    Declaration<T> property(String name, Pid... pids) {
      for (Pid pid : pids) {
        properties.put(pid, name);
      }
      return this;
    }

    /** Builds the key, with the given description for the manual. */
    Key<T> means(String meaning) {
      Key<T> key =
          new Key<>(
              fullName,
              alphaName,
              List.copyOf(olderNames),
              List.copyOf(variables),
              syntax,
              fallback,
              defaultInWords,
              effect,
              hidden,
              Map.copyOf(properties),
              meaning);
      declared.accept(key);
      return key;
    }
  }
}
