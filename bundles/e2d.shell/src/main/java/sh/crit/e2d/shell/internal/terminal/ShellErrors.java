package sh.crit.e2d.shell.internal.terminal;

import java.io.EOFException;
import java.nio.file.FileSystemException;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.felix.gogo.runtime.CommandNotFoundException;
import org.apache.felix.gogo.runtime.SyntaxError;
import org.apache.felix.service.command.CommandSession;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.EtcdctlHints;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.shell.internal.command.CommandFailure;
import sh.crit.e2d.shell.internal.command.CommandRunner;

/** Turns the errors of a Gogo shell line into messages without Java class names. */
final class ShellErrors {
  private static final Pattern IN_PIPE = Pattern.compile("^gogo: [A-Z]\\w+: ");
  private static final Pattern OF_BUILTIN = Pattern.compile("^(\\w+): java\\.[\\w.]+Exception\\b");
  private static final Pattern NO_FIELD =
      Pattern.compile("Cannot coerce (\\w+)\\(.*\\) to any of \\[]");
  private static final Pattern ARGUMENTS =
      Pattern.compile("Cannot coerce (\\w+)\\(.*\\) to any of .*");

  private ShellErrors() {}

  /** Converts the exception that a line has thrown into a message and an exit code. */
  static CommandFailure of(Exception thrown, CommandSession session) {
    if (thrown instanceof CommandFailure failure) {
      return failure;
    }
    boolean usage =
        thrown instanceof SyntaxError
            || thrown instanceof EOFException
            || thrown instanceof IllegalArgumentException;
    ErrorCode code = usage ? ErrorCode.BAD_USAGE : ErrorCode.FAILED;
    return new CommandFailure(
        new E2dException(code, "shell", "", message(thrown, session), thrown));
  }

  /** Rewrites an error message of Gogo. Any other text stays as it is. */
  static String reworded(String text) {
    String plain = IN_PIPE.matcher(text).replaceFirst("e2d: ");
    plain = OF_BUILTIN.matcher(plain).replaceFirst("$1");
    plain = NO_FIELD.matcher(plain).replaceFirst("the value has no field or method '$1'");
    return ARGUMENTS.matcher(plain).replaceFirst("wrong arguments for $1");
  }

  private static String message(Exception thrown, CommandSession session) {
    if (thrown instanceof CommandNotFoundException unknown) {
      return "unknown command '" + unknown.getCommand() + "'" + hint(unknown.getCommand(), session);
    } else if (thrown instanceof InterruptedException) {
      return "cancelled";
    } else if (thrown instanceof FileSystemException file) {
      return FileErrors.fileAndReason(file);
    } else if (isDefect(thrown)) {
      return JavaInstallation.describe(thrown);
    }
    String message = thrown.getMessage() == null ? "the line is not valid" : thrown.getMessage();
    return JavaInstallation.explain(thrown).orElse(reworded(message));
  }

  /**
   * Whether the exception was thrown inside a command of e2d or of a plugin. That indicates a bug
   * and not a typo, and a bug report needs the exception's class name.
   */
  private static boolean isDefect(Exception thrown) {
    return !(thrown instanceof IllegalArgumentException)
        && Stream.of(thrown.getStackTrace())
            .anyMatch(frame -> frame.getClassName().equals(CommandRunner.class.getName()));
  }

  private static String hint(String typed, CommandSession session) {
    List<String> known =
        ((Collection<?>) session.get(".commands"))
            .stream()
                .map(String::valueOf)
                .map(name -> typed.contains(":") ? name : name.substring(name.indexOf(':') + 1))
                .toList();
    return switch (typed) {
      case "sudo" -> "; leave out sudo in this shell";
      case "etcdctl", "etcdutl" -> "; run it outside of this shell";
      default -> EtcdctlHints.orNearest(typed, known);
    };
  }
}
