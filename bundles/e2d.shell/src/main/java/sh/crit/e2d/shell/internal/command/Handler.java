package sh.crit.e2d.shell.internal.command;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.shell.internal.format.TextLayout;

/**
 * The node's implementation of a command. Stateless, so that the shell and the control socket share
 * it.
 *
 * @param <T> the answer: a view, or a list of views
 * @param command the command
 * @param find finds the answer in a value that a script uses; empty for values of other commands
 * @param work computes the answer
 * @param good whether the exit code is 0 instead of 1
 * @param display formats the answer as text, without a line end after the last line
 */
record Handler<T>(
    Command command,
    Function<Object, Optional<T>> find,
    Work<T> work,
    Predicate<T> good,
    BiFunction<T, TextLayout, String> display) {

  /** Computes the answer to a command. */
  @FunctionalInterface
  interface Work<T> {
    /**
     * Blocks as long as the services' methods do, and ends like them when its thread is
     * interrupted.
     *
     * @param progress receives the progress of long work, one line at a time, on this thread
     * @throws CommandFailure if a needed service is missing
     */
    T ask(Services services, Call call, Consumer<String> progress)
        throws E2dException, CommandFailure;
  }

  /** For a command that answers with one view. */
  static <T> Handler<T> one(
      Command command,
      Class<T> type,
      Work<T> work,
      Predicate<T> good,
      BiFunction<T, TextLayout, String> display) {
    return new Handler<>(
        command,
        value -> Optional.of(value).filter(type::isInstance).map(type::cast),
        work,
        good,
        display);
  }

  /** For a command that answers with a list, which is good if all its items are. */
  static <T> Handler<List<T>> list(
      Command command,
      Class<T> type,
      Work<List<T>> work,
      Predicate<T> good,
      BiFunction<List<T>, TextLayout, String> display) {
    return new Handler<>(
        command,
        value -> items(type, value),
        work,
        items -> items.stream().allMatch(good),
        display);
  }

  /** Accepts a single item too, and a list that a script has built from some. */
  static <T> Optional<List<T>> items(Class<T> type, Object value) {
    List<?> items = value instanceof List<?> list ? list : List.of(value);
    return !items.isEmpty() && items.stream().allMatch(type::isInstance)
        ? Optional.of(items.stream().map(type::cast).toList())
        : Optional.empty();
  }

  Optional<CommandResult<T>> answer(Object value) {
    return find.apply(value).map(answer -> new CommandResult<>(this, answer));
  }
}
