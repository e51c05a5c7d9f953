package sh.crit.e2d.config.internal.values;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.GivenValue.Scalar;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;

/**
 * Parses the values of a draft, which holds the configuration as the user wrote it. An invalid
 * value is reported and replaced by its default, so that the other values are still checked. {@link
 * #isValid} returns false for such a key.
 */
public final class ValueParser {

  private final Draft draft;
  private final Problems problems;
  private final Set<Key<?>> invalid = new HashSet<>();
  private final Map<Key<?>, Object> parsed = new HashMap<>();
  private final BiFunction<ValueParser, Key<?>, Object> dependent;
  private final Map<String, String> environment;
  private final ProvidedTypes provided;
  private Optional<NodeMemory> memory = Optional.empty();

  ValueParser(
      Draft draft,
      Problems problems,
      BiFunction<ValueParser, Key<?>, Object> dependent,
      Map<String, String> environment,
      ProvidedTypes provided) {
    this.draft = draft;
    this.problems = problems;
    this.dependent = dependent;
    this.environment = environment;
    this.provided = provided;
  }

  /** Returns the value of a key. The result is cached, so that errors are reported only once. */
  @SuppressWarnings("unchecked") // Each cached value has the type of its key.
  <T> T get(Key<T> key) {
    if (!parsed.containsKey(key)) {
      parsed.put(
          key, key.syntax().isDependent() ? dependent.apply(this, key) : read(key, key.syntax()));
    }
    return (T) parsed.get(key);
  }

  /** Parses the value of a key with the given syntax, without caching it. */
  <T> T read(Key<?> key, Syntax<T> syntax) {
    return parsed(key, syntax.defaultParser().apply(key.fallback()), syntax.parser());
  }

  /**
   * Adds the settings that the node saved in earlier runs to the draft. They affect only values
   * that have not been read yet.
   */
  void recall(NodeMemory ofNode) {
    memory = Optional.of(ofNode);
    new RememberedSettings(ofNode).offer(draft);
  }

  Optional<NodeMemory> memory() {
    return memory;
  }

  Draft draft() {
    return draft;
  }

  Problems problems() {
    return problems;
  }

  Map<String, String> environment() {
    return environment;
  }

  ProvidedTypes provided() {
    return provided;
  }

  /** Whether no problem was reported for the key so far. */
  boolean isValid(Key<?> key) {
    return !invalid.contains(key);
  }

  boolean given(Key<?> key) {
    return draft.has(key);
  }

  boolean isRemembered(Key<?> key) {
    return origin(key).source().equals(ValueOrigin.REMEMBERED);
  }

  /** Whether the value of a scalar key is {@code off} or one of its synonyms. */
  boolean isOff(Key<?> key) {
    return draft.scalar(key).filter(value -> Syntax.isOff(value.text())).isPresent();
  }

  /** Overrides the parsed value of a key, for a value that has to fit other keys. */
  <T> void resolve(Key<T> key, T value) {
    parsed.put(key, value);
  }

  /**
   * Reports a problem with a scalar key. The message is preceded by the value, unless it is secret.
   */
  void refuse(Key<?> key, Scalar value, String message) {
    invalid.add(key);
    String shown = key.hidden() ? "" : MessageText.quoted(value.text()) + " ";
    problems.error(value.origin(), shown + message);
  }

  /** Reports a problem with a key, without showing the key's value. */
  void refuse(Key<?> key, ValueOrigin origin, String message) {
    invalid.add(key);
    problems.error(origin, message);
  }

  /** Reports a problem with a key at the place where the key was set. */
  void refuse(Key<?> key, String message) {
    refuse(key, origin(key), message);
  }

  void warn(Key<?> key, String message) {
    problems.warn(origin(key), message);
  }

  /**
   * Returns where a key was set, or the origin "default" if it is not set. An unset key needs an
   * origin too, because its default may contradict another key and cause an error.
   */
  private ValueOrigin origin(Key<?> key) {
    return draft
        .value(key)
        .map(GivenValue::origin)
        .orElseGet(() -> new ValueOrigin("default", 0, problems.nameOf(key)));
  }

  /** Whether the value of a scalar key contains the text. */
  boolean holds(Key<?> key, String text) {
    return draft.scalar(key).filter(value -> value.text().contains(text)).isPresent();
  }

  /**
   * Parses the value of a key, or the key's default if the value is missing or invalid.
   *
   * @param parser throws IllegalArgumentException with a message that describes the problem
   */
  <T> T parsed(Key<?> key, Function<String, T> parser) {
    return parsed(key, parser.apply(key.fallback()), parser);
  }

  /** Parses the value of a key. Returns {@code fallback} if the value is missing or invalid. */
  <T> T parsed(Key<?> key, T fallback, Function<String, T> parser) {
    T value = fallback;
    Optional<Scalar> given = draft.scalar(key);
    if (given.isPresent()) {
      try {
        value = parser.apply(given.get().text());
      } catch (IllegalArgumentException e) {
        refuse(key, given.get(), e.getMessage());
      }
    }
    return value;
  }
}
