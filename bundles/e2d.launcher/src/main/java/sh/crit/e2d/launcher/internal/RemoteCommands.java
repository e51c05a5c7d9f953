package sh.crit.e2d.launcher.internal;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.commands.ReportFile;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.config.ConfigurationFile;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.TypedChanges;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.client.ShellClient;
import sh.crit.e2d.launcher.internal.client.ShellKeyboard;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.node.Readiness;
import sh.crit.e2d.launcher.internal.node.StartWait;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** Passes commands to the running node through its control socket. */
@CommandSpec(
    name = "shell",
    summary = "opens the shell of the running node, or runs one line in it",
    section = Section.NODE,
    arguments = "[LINE...]",
    flags = "-t, --timeout SECONDS: timeout for the node's answer (10, then 60)")
@CommandSpec(name = "report")
@CommandSpec(name = "upgrade")
record RemoteCommands(OfflineContext context) implements OfflineCommand {
  @Override
  public int run(Call call) throws E2dException {
    return switch (call.name()) {
      case "shell" -> shell(call);
      case "report" -> report(call);
      case "upgrade" -> upgrade(call);
      default -> throw new IllegalArgumentException(call.name());
    };
  }

  private int shell(Call call) throws E2dException {
    ConfigurationChoice choice = context.choice(call);
    NodeFiles files = context.checker().files(choice);
    ClientTimeouts timeout = timeout(call, context.catalog());
    boolean typed = call.arguments().isEmpty();
    boolean interactive = typed && context.process().keyboard() && context.process().screen();
    TypedChanges changes = new TypedChanges();
    ShellKeyboard keyboard = new ShellKeyboard(changes::add, context.process().out());
    ConfigurationSource source = LibraryChecker.source(choice);
    Map<String, String> environment = context.process().environment();
    Call.Editor editor =
        isOwn(files)
            ? ConfigurationFile.forOwnNode(source, environment)
            : ConfigurationFile.forShell(
                source,
                environment,
                changes,
                question -> interactive && keyboard.confirm(question));
    if (interactive) {
      return new ShellClient(files, timeout, editor, keyboard).run();
    }
    String lines = typed ? context.standardInput() : String.join(" ", call.arguments());
    changes.add(lines);
    return new ControlClient(files, timeout, context.process().screen(), editor)
        .line(lines, call.json(), context.process().out(), context.process().err());
  }

  /**
   * Whether the current user owns the node's files, in which case no other user can be running the
   * node. Symbolic links are not followed, because another user may have created them.
   */
  private static boolean isOwn(NodeFiles files) {
    try {
      for (Path path : List.of(files.dataDir(), files.home(), files.controlSocket())) {
        if (!Files.getOwner(path, LinkOption.NOFOLLOW_LINKS)
            .getName()
            .equals(System.getProperty("user.name"))) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  int ask(Call call) throws E2dException {
    return ask(call, context.checker().files(context.choice(call)));
  }

  int ask(Call call, NodeFiles files) throws E2dException {
    try {
      OutputStream out =
          call.has("--follow") ? untilUnread(context.process().out()) : context.process().out();
      return client(call, files).call(words(call), call.json(), out, context.process().err());
    } catch (E2dException e) {
      if (call.has("--follow") && context.process().out().checkError()) {
        return OfflineContext.SUCCESS;
      }
      Optional<Readiness> waiting =
          e.code() == ErrorCode.NOT_RUNNING
              ? new StartWait(files).status(() -> awaitedData(call))
              : Optional.empty();
      if (waiting.isEmpty()) {
        throw e;
      }
      if (!call.name().equals("status")) {
        String why =
            "e2d does not accept commands yet: it is waiting for "
                + waiting.get().waitingFor().get(0);
        throw new E2dException(
            ErrorCode.UNREACHABLE, "client.connect", files.dataDir().toString(), why, e);
      }
      context.process().out().println(call.json() ? waiting.get().json() : waiting.get().report());
      return OfflineContext.DEGRADED;
    }
  }

  /**
   * Returns what a starting node has to wait for before it can use its data, such as an unmounted
   * disk. Empty if the configuration is invalid, because a node would not wait in that case.
   */
  private Optional<Awaited> awaitedData(Call call) {
    try {
      return context.node(context.choice(call)).read().location().awaited();
    } catch (E2dException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns a stream that fails when the next program in the pipe, such as head, has exited. This
   * stops the endless output of --follow.
   */
  private static OutputStream untilUnread(PrintStream out) {
    return new FilterOutputStream(out) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        if (((PrintStream) out).checkError()) {
          throw new IOException("nobody reads the answer");
        }
      }
    };
  }

  /**
   * Fetches the report from the node and writes it to a file. The node cannot write the file
   * itself, because it has different permissions and a different working directory.
   */
  private int report(Call call) throws E2dException {
    ControlClient client = client(call, context.checker().files(context.choice(call)));
    ReportFile file =
        ReportFile.at(
            context.process().resolve(call.arguments().isEmpty() ? "." : call.arguments().get(0)),
            Instant.now());
    List<String> words = List.of(call.name(), file.path().toString());
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    int exitCode = client.call(words, call.json(), answer, context.process().err(), archive);
    if (archive.size() > 0) {
      file.write(archive.toByteArray());
    }
    context.process().out().writeBytes(answer.toByteArray());
    context.process().out().flush();
    return exitCode;
  }

  private ControlClient client(Call call, NodeFiles files) throws E2dException {
    return new ControlClient(
        files, timeout(call, context.catalog()), context.process().screen(), Call.Editor.NONE);
  }

  /**
   * Sends the upgrade command to the node. An argument that is not a version is sent as an absolute
   * path.
   */
  private int upgrade(Call call) throws E2dException {
    List<String> etcd =
        call.arguments().stream()
            .map(word ->
                Operation.Upgrade.isVersion(word)
                    ? word
                    : context.process().resolve(word).toString())
            .toList();
    return ask(new Call(call.name(), etcd, call.flags()));
  }

  /**
   * Returns the words of the command for the running node, with absolute paths because the node has
   * another working directory.
   */
  List<String> words(Call call) throws E2dException {
    Declaration command = context.catalog().ofNode(call.name()).orElseThrow();
    List<String> name = List.of(call.name().split(" ", -1));
    List<String> arguments = new ArrayList<>();
    call.arguments()
        .forEach(word -> arguments.add(resolveIfPath(command.argument(arguments.size()), word)));
    List<String> flags = new ArrayList<>();
    for (Flag flag : command.flags()) {
      call.flag(flag.longName())
          .ifPresent(value -> {
            flags.add(flag.longName());
            if (!flag.value().isEmpty()) {
              flags.add(resolveIfPath(flag.value(), value));
            }
          });
    }
    // Passes --config on, so that the node can include it in the --confirm command that it suggests
    // to the user. Without the flag, that command could reach another node.
    call.flag("--config")
        .filter(file -> takes(command, "--confirm") && !file.equals(OfflineContext.STANDARD_INPUT))
        .ifPresent(file -> flags.addAll(List.of("--config", file)));
    if (arguments.stream().anyMatch(word -> word.startsWith("-"))) {
      flags.add("--");
      return Stream.of(name, flags, arguments).flatMap(List::stream).toList();
    }
    return Stream.of(name, arguments, flags).flatMap(List::stream).toList();
  }

  private String resolveIfPath(String name, String value) {
    return Flag.isPath(name) && !value.startsWith(Call.CONTENT)
        ? context.process().resolve(value).toString()
        : value;
  }

  private static boolean takes(Declaration command, String flag) {
    return command.flags().stream().anyMatch(each -> each.longName().equals(flag));
  }

  /**
   * Returns the timeouts of a command. A confirmed operation that makes a backup first has no time
   * limit for its answer, because the backup may take long.
   */
  static ClientTimeouts timeout(Call call, CommandCatalog catalog) {
    Declaration command = catalog.find(call.name()).orElseThrow();
    if (call.has("--timeout")) {
      Duration each = Duration.ofSeconds(Long.parseLong(call.value("--timeout")));
      return new ClientTimeouts(each, each);
    } else if (call.has("--confirm")
        && takes(command, "--without-backup")
        && !call.has("--without-backup")) {
      return ClientTimeouts.WORK;
    }
    return switch (command.timeout()) {
      case MINUTE -> ClientTimeouts.USUAL;
      case THREE_MINUTES -> ClientTimeouts.OPERATION;
      case UNLIMITED -> ClientTimeouts.WORK;
    };
  }
}
