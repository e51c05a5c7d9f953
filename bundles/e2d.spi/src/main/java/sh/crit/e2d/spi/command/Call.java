package sh.crit.e2d.spi.command;

import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * One invocation of a command.
 *
 * @param name the command's name, as in {@link CommandSpec#name}
 * @param flags the given flags by their long names, such as {@code --limit}, in declaration order;
 *     a flag that takes no value maps to an empty string
 * @param progress accepts lines that the user sees while the command runs, and never blocks
 * @param download a stream that the command-line client writes to a file, with its user's
 *     permissions; empty in e2d's shell
 * @param editor has the command-line client change the configuration file; only for built-in
 *     commands
 */
public record Call(
    String name,
    List<String> arguments,
    Map<String, String> flags,
    Consumer<String> progress,
    Optional<OutputStream> download,
    Editor editor) {

  /**
   * The prefix of an argument that holds a file's content in Base64 instead of its path. It is used
   * when the node cannot read the file itself. Only built-in commands receive such arguments.
   */
  public static final String CONTENT = "data:;base64,";

  public Call {
    arguments = List.copyOf(arguments);
    flags = Collections.unmodifiableMap(new LinkedHashMap<>(flags));
  }

  /** Changes the configuration file with the calling user's permissions. For built-in commands. */
  @ProviderType
  public interface Editor {
    /** The editor for a client that cannot write files. It always fails. */
    Editor NONE =
        request -> {
          throw new E2dException(
              ErrorCode.FAILED,
              "config.change",
              "configuration",
              "this caller cannot write the configuration file; use e2d config or e2d shell");
        };

    /**
     * Applies the requested changes, and returns once they are in the file.
     *
     * @throws E2dException if the command-line client refuses the changes, or cannot write the file
     */
    void apply(List<String> request) throws E2dException;
  }

  /** Returns a copy with this editor. */
  public Call with(Editor program) {
    return new Call(name, arguments, flags, progress, download, program);
  }

  /** Creates a call that discards progress and cannot write files, for example in a test. */
  public Call(String name, List<String> arguments, Map<String, String> flags) {
    this(name, arguments, flags, line -> {}, Optional.empty(), Editor.NONE);
  }

  /** The first argument; empty if there is none. */
  public String argument() {
    return arguments.isEmpty() ? "" : arguments.get(0);
  }

  public boolean has(String flag) {
    return flags.containsKey(flag);
  }

  /** The value of a flag that was given. */
  public Optional<String> flag(String flag) {
    return Optional.ofNullable(flags.get(flag));
  }

  /** The value of a flag; empty if it was not given. */
  public String value(String flag) {
    return flags.getOrDefault(flag, "");
  }

  /** Whether the user wants the answer as JSON. */
  public boolean json() {
    return value("--output").equals("json");
  }

  /**
   * Converts an argument or a flag's value to a path; empty for an empty string.
   *
   * @throws E2dException if the path is not absolute, because the node's working directory is not
   *     the user's
   */
  public Optional<Path> path(String typed) throws E2dException {
    if (!typed.isEmpty() && (!typed.startsWith("/") || typed.indexOf(0) >= 0)) {
      throw wrong("\"" + typed + "\" is not an absolute path");
    }
    return typed.isEmpty() ? Optional.empty() : Optional.of(Path.of(typed).normalize());
  }

  /** Creates the error for invalid arguments or flags, or an invalid combination of them. */
  public E2dException wrong(String what) {
    return new E2dException(
        ErrorCode.BAD_USAGE, "command", name, name + ": " + what + "; see e2d help " + name);
  }

  /** Creates the error for something that this node cannot do at the moment. */
  public E2dException refused(String why) {
    return new E2dException(ErrorCode.FAILED, "command", name, why);
  }
}
