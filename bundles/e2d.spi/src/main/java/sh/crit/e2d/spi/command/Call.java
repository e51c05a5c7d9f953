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
 * One call of a command.
 *
 * @param name as in {@link CommandSpec#name}
 * @param flags the given flags by their long names, such as {@code --limit}, in the order of their
 *     declaration; the value is empty for a flag without one
 * @param progress takes lines that the user sees while the command works, and never blocks
 * @param download writes to a file through the command line, with the permissions of its user;
 *     empty in the shell
 * @param editor changes the configuration file through the command line; only for e2d's own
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
   * The prefix of an argument that holds a file's content in Base64, because the node cannot read
   * the file. Only e2d's own commands receive such arguments.
   */
  public static final String CONTENT = "data:;base64,";

  public Call {
    arguments = List.copyOf(arguments);
    flags = Collections.unmodifiableMap(new LinkedHashMap<>(flags));
  }

  /** Changes the configuration file with the rights of the user. Meant for e2d's own commands. */
  @ProviderType
  public interface Editor {
    /** For a caller that writes no files. */
    Editor NONE =
        request -> {
          throw new E2dException(
              ErrorCode.FAILED,
              "config.change",
              "configuration",
              "this caller cannot write the configuration file; use e2d config or e2d shell");
        };

    /**
     * Returns when the file has the changes.
     *
     * @throws E2dException if the command line refuses them, or cannot write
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
   * The path in an argument or a value; empty for an empty text.
   *
   * @throws E2dException if it is not absolute, because the node's directory is not the user's
   */
  public Optional<Path> path(String typed) throws E2dException {
    if (!typed.isEmpty() && (!typed.startsWith("/") || typed.indexOf(0) >= 0)) {
      throw wrong("\"" + typed + "\" is not an absolute path");
    }
    return typed.isEmpty() ? Optional.empty() : Optional.of(Path.of(typed).normalize());
  }

  /** The error for arguments and flags that do not go together. */
  public E2dException wrong(String what) {
    return new E2dException(
        ErrorCode.BAD_USAGE, "command", name, name + ": " + what + "; see e2d help " + name);
  }

  /** The error for something that this node cannot do at the moment. */
  public E2dException refused(String why) {
    return new E2dException(ErrorCode.FAILED, "command", name, why);
  }
}
