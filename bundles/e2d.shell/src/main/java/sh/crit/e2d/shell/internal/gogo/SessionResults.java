package sh.crit.e2d.shell.internal.gogo;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.spi.command.CommandResult;

/**
 * The results of the commands of a Gogo shell session. Gogo receives only a result's value, so that
 * scripts can process it. This class maps the value back to the result, which has the text format
 * and the exit code. Thread-safe.
 */
public final class SessionResults {
  private static final String VARIABLE = ".e2d.results";

  /** The last result for each record class, whether its value was one record or a list of them. */
  private final Map<Class<?>, CommandResult<?>> byType = new ConcurrentHashMap<>();

  private final AtomicInteger failure = new AtomicInteger();
  private volatile Given last;
  private volatile boolean json;

  /** A result, and the value that Gogo received for it. */
  private record Given(Object value, CommandResult<?> result) {}

  public static synchronized SessionResults of(CommandSession session) {
    if (session.get(VARIABLE) instanceof SessionResults results) {
      return results;
    }
    SessionResults results = new SessionResults();
    session.put(VARIABLE, results);
    return results;
  }

  /** Makes {@link #text} return JSON for the answers of all commands. */
  public void preferJson() {
    json = true;
  }

  boolean wantsJson() {
    return json;
  }

  /** Returns the text that is printed for a value. */
  public CharSequence text(CommandSession session, Object value) {
    return find(value)
        .filter(any -> json)
        .<CharSequence>map(result -> Json.of(result.value()))
        .orElseGet(() -> session.format(value, Converter.INSPECT));
  }

  /** Records the exit code of a command or an input line, if it indicates a failure. */
  public void ended(int exitCode) {
    if (exitCode != 0) {
      failure.set(exitCode);
    }
  }

  /** The exit code of the last command or line that has failed; 0 if none has. */
  public int exitCode() {
    return failure.get();
  }

  /** Remembers a result, and returns the value to pass to Gogo. */
  Object keep(CommandResult<?> result, boolean asJson) {
    // Copy a list, because values are looked up by identity, and all empty lists may be the same
    // object.
    Object plain = result.value() instanceof List<?> list ? new ArrayList<>(list) : result.value();
    Object value = asJson ? Json.of(plain) : plain;
    type(plain).ifPresent(type -> byType.put(type, result));
    last = new Given(value, result);
    return value;
  }

  /**
   * Finds the result for a value. The value may be the one that a command has just returned, one of
   * its records, or a list that a script has built from such records. Empty if the value is not
   * from one of e2d's commands.
   */
  @SuppressWarnings("ReferenceEquality") // The shell passes on the same instance.
  public Optional<CommandResult<?>> find(Object value) {
    Given given = last;
    if (given != null && value != null && given.value() == value) {
      return Optional.of(given.result());
    }
    return type(value).map(byType::get).flatMap(result -> with(result, value));
  }

  /** Whether the value is the JSON of the last result, which needs no more formatting. */
  @SuppressWarnings("ReferenceEquality") // The shell passes on the same instance.
  boolean isJson(Object value) {
    Given given = last;
    return given != null
        && given.value() == value
        && value instanceof String
        && given.result().value() != value;
  }

  private static Optional<Class<?>> type(Object value) {
    List<?> items = value instanceof List<?> list ? list : Collections.singletonList(value);
    return !items.isEmpty()
            && items.get(0) instanceof Record first
            && items.stream().allMatch(first.getClass()::isInstance)
        ? Optional.of(first.getClass())
        : Optional.empty();
  }

  @SuppressWarnings("unchecked") // The cast is safe: the record type is the same, and the value is
  // a list only if the result's is.
  private static <T> Optional<CommandResult<?>> with(CommandResult<T> result, Object value) {
    boolean many = result.value() instanceof List;
    if (!many && value instanceof List) {
      return Optional.empty();
    }
    Object shaped = many && !(value instanceof List) ? List.of(value) : value;
    return Optional.of(new CommandResult<>((T) shaped, result.format(), result.good()));
  }
}
