package sh.crit.e2d.config.internal.values;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue.Scalar;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.schema.Key;

/**
 * Parses the values of a draft. A wrong value is reported and replaced by its default, so that the
 * rest is still checked. {@link #isValid} shows whether a value was correct.
 */
public final class ValueParser {
  private static final Pattern VARIABLE =
      Pattern.compile("\\$\\{[^}]*}?|\\{\\{[^}]*}{0,2}|(?<=/)\\$\\w+");

  private static final Duration SHORTEST = Duration.ofMillis(100);
  private static final Duration MAX_DURATION = Duration.ofDays(365);

  /** How people switch something off. */
  private static final Set<String> NEVER = Set.of("off", "no", "false", "never", "none");

  private final Draft draft;
  private final Problems problems;
  private final Set<Key> invalid = EnumSet.noneOf(Key.class);
  private final Map<Key, Object> parsed = new EnumMap<>(Key.class);

  public ValueParser(Draft draft, Problems problems) {
    this.draft = draft;
    this.problems = problems;
  }

  /** Whether no problem was reported for the key so far. */
  public boolean isValid(Key key) {
    return !invalid.contains(key);
  }

  public boolean given(Key key) {
    return draft.has(key);
  }

  /** Whether the value of a scalar key is a word such as {@code off}. */
  public boolean isOff(Key key) {
    return draft
        .scalar(key)
        .filter(value -> NEVER.contains(value.text().toLowerCase(Locale.ROOT)))
        .isPresent();
  }

  /** Replaces the value of a key that also depends on other keys. */
  public void resolve(Key key, Object value) {
    parsed.put(key, value);
  }

  /** The values of all keys read so far, including defaults. */
  public Map<Key, Object> all() {
    return parsed;
  }

  /** Reports a problem with a scalar key: its value, then the message. */
  public void refuse(Key key, Scalar value, String message) {
    invalid.add(key);
    problems.error(value.origin(), MessageText.quoted(value.text()) + " " + message);
  }

  /** Reports a problem with a key, without its value. */
  public void refuse(Key key, ValueOrigin origin, String message) {
    invalid.add(key);
    problems.error(origin, message);
  }

  /** Whether the value of a scalar key contains the text. */
  public boolean holds(Key key, String text) {
    return draft.scalar(key).filter(value -> value.text().contains(text)).isPresent();
  }

  /** Reports a problem with a scalar key without repeating its value. */
  public void refuseSilently(Key key, String message) {
    draft.scalar(key).ifPresent(value -> refuse(key, value.origin(), message));
  }

  /**
   * The value of a key with a default.
   *
   * @param parser throws IllegalArgumentException with the problem
   */
  public <T> T parsed(Key key, Function<String, T> parser) {
    return parsed(key, parser.apply(key.fallback()), parser);
  }

  /** The same with a default that depends on the machine. */
  public <T> T parsed(Key key, T fallback, Function<String, T> parser) {
    T value = fallback;
    Optional<Scalar> given = draft.scalar(key);
    if (given.isPresent()) {
      try {
        value = parser.apply(given.get().text());
      } catch (IllegalArgumentException e) {
        refuse(key, given.get(), e.getMessage());
      }
    }
    parsed.put(key, value);
    return value;
  }

  /** A word of letters, digits, hyphens, underscores and dots. */
  public String word(Key key, int longest) {
    return parsed(
        key,
        key.fallback(),
        text -> {
          if (text.isEmpty() || text.length() > longest || !MessageText.madeOf(text, "-_.")) {
            throw new IllegalArgumentException(
                "has characters that are not allowed, or none; use up to "
                    + longest
                    + " letters, digits, - _ and .");
          }
          return text;
        });
  }

  /** A duration within the limits. Zero is accepted only if the caller allows it. */
  public Duration duration(Key key, boolean zeroAllowed) {
    return parsed(
        key,
        text -> {
          Duration duration =
              zeroAllowed && NEVER.contains(text.toLowerCase(Locale.ROOT))
                  ? Duration.ZERO
                  : GoDuration.parse(text);
          if (duration.isZero() && zeroAllowed) {
            return duration;
          }
          if (duration.compareTo(SHORTEST) < 0 || duration.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException(
                "is out of range; write a duration from 100ms to 8760h"
                    + (zeroAllowed ? ", or 0 to switch it off" : ""));
          }
          return duration;
        });
  }

  /** A boolean in any spelling of YAML 1.1, and as a digit, which scripts use. */
  public boolean flag(Key key) {
    return parsed(
        key,
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on", "y", "1" -> true;
              case "false", "no", "off", "n", "0" -> false;
              default ->
                  throw new IllegalArgumentException("is not a boolean; write true or false");
            });
  }

  /**
   * An absolute path. A relative path in a file counts from the file's directory; elsewhere it is
   * refused, because it would depend on the working directory of the process.
   */
  public Optional<Path> path(Key key) {
    draft.scalar(key).ifPresent(this::warnOfVariable);
    Optional<Path> base = draft.scalar(key).flatMap(value -> directory(value.origin()));
    Optional<Path> fallback =
        Optional.of(key.fallback()).filter(text -> !text.isEmpty()).map(Path::of);
    return parsed(key, fallback, text -> Optional.of(path(text, base)));
  }

  /**
   * The same for a path within the value of another key.
   *
   * @throws IllegalArgumentException with the problem
   */
  static Path path(Scalar value) {
    return path(value.text(), directory(value.origin()));
  }

  /** Warns of a file that cannot be read now. Another program may have to write it yet. */
  void warnOfUnreadable(Scalar value, Path file) {
    if (Files.isDirectory(file)) {
      problems.warn(value.origin(), file + " is a directory; write the path of a file");
    } else if (Files.notExists(file)) {
      problems.warn(value.origin(), file + " does not exist; create it, or write another path");
    } else if (!Files.isReadable(file)) {
      problems.warn(
          value.origin(), file + " cannot be read by the user " + System.getProperty("user.name"));
    }
  }

  private static Path path(String text, Optional<Path> base) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("is empty; write a path");
    }
    if (text.equals("~") || text.startsWith("~/")) {
      throw new IllegalArgumentException(
          "begins with ~, which only a shell understands; write "
              + MessageText.printable(System.getProperty("user.home") + text.substring(1)));
    }
    if (text.startsWith("$")) {
      throw new IllegalArgumentException(
          "begins with a shell variable, which is not replaced; write the whole path");
    }
    try {
      Path path = Path.of(text);
      if (!path.isAbsolute() && base.isEmpty()) {
        throw new IllegalArgumentException("is relative; write an absolute path");
      }
      return base.map(directory -> directory.resolve(path)).orElse(path).normalize();
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("is not a path; remove the unusual characters", e);
    }
  }

  /** A variable of a shell or template that nobody filled may lead all nodes to one place. */
  void warnOfVariable(Scalar value) {
    if (VARIABLE.matcher(value.text()).find()) {
      problems.warn(value.origin(), "holds a variable, which is not replaced; write its value");
    }
  }

  /** The directory of the file with the value; empty for the environment and standard input. */
  private static Optional<Path> directory(ValueOrigin origin) {
    try {
      Path source = Path.of(origin.source());
      return source.isAbsolute() ? Optional.ofNullable(source.getParent()) : Optional.empty();
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** An existing, readable file. */
  public Optional<Path> file(Key key) {
    Optional<Path> path = path(key);
    path.ifPresent(file -> check(key, file));
    return path;
  }

  private void check(Key key, Path file) {
    Scalar value = draft.scalar(key).orElseThrow();
    String right = "; write the path of an existing PEM file that this user can read";
    if (Files.isDirectory(file)) {
      refuse(key, value, "is a directory" + right);
    } else if (Files.notExists(file)) {
      refuse(key, value, "does not exist" + right);
    } else if (!Files.isReadable(file)) {
      String user = System.getProperty("user.name");
      refuse(key, value, "cannot be read by the user " + user + "; make that user its owner");
    }
  }
}
