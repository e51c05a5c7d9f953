package sh.crit.e2d.launcher.internal;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Command.Group;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.commands.ReportFile;
import sh.crit.e2d.launcher.internal.cli.Invocation;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.client.ShellClient;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker;
import sh.crit.e2d.launcher.internal.node.StartWait;
import sh.crit.e2d.launcher.internal.node.Starter;

/** Passes commands to the running node through its control socket. */
final class RemoteCommands {
  private final ProcessEnvironment around;
  private final ConfigurationChecker checker;
  private final ProgramContext context;

  RemoteCommands(ProcessEnvironment around, ConfigurationChecker checker, ProgramContext context) {
    this.around = around;
    this.checker = checker;
    this.context = context;
  }

  int shell(Invocation call) throws E2dException {
    NodeFiles files = checker.files(context.choice(call));
    boolean typed = call.arguments().isEmpty();
    if (typed && around.keyboard() && around.screen()) {
      return new ShellClient(files, timeout(call)).run();
    }
    String lines = typed ? context.standardInput() : String.join(" ", call.arguments());
    return client(call, files).line(lines, call.json(), around.out(), around.err());
  }

  int ask(Invocation call) throws E2dException {
    if (call.command().group() == Group.PROGRAM) {
      throw new IllegalStateException(call.command() + " has no case in Program");
    }
    return ask(call, checker.files(context.choice(call)));
  }

  int ask(Invocation call, NodeFiles files) throws E2dException {
    try {
      return client(call, files)
          .call(call.words(around::resolve), call.json(), around.out(), around.err());
    } catch (E2dException e) {
      Optional<Starter.Outcome> waiting =
          e.code() == ErrorCode.NOT_RUNNING
              ? new StartWait(files, context.disks(files)).status()
              : Optional.empty();
      if (waiting.isEmpty()) {
        throw e;
      }
      if (call.command() != Command.STATUS) {
        String why =
            "the appliance takes no commands yet: it waits for "
                + context.disks(files).awaited().orElse("its own name to resolve");
        throw new E2dException(
            ErrorCode.UNREACHABLE, "client.connect", files.dataDir().toString(), why, e);
      }
      around.out().println(call.json() ? waiting.get().json() : waiting.get().text());
      return ProgramContext.DEGRADED;
    }
  }

  /** This process writes the file, because the node has other rights and another directory. */
  int report(Invocation call) throws E2dException {
    ControlClient client = client(call, checker.files(context.choice(call)));
    ReportFile file =
        ReportFile.at(
            around.resolve(call.arguments().isEmpty() ? "." : call.arguments().get(0)),
            Instant.now());
    List<String> words = List.of(call.command().fullName(), file.path().toString());
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    int exitCode = client.call(words, call.json(), answer, around.err(), archive);
    if (archive.size() > 0) {
      file.write(archive.toByteArray());
    }
    around.out().writeBytes(answer.toByteArray());
    around.out().flush();
    return exitCode;
  }

  private ControlClient client(Invocation call, NodeFiles files) {
    return new ControlClient(files, timeout(call), around.screen());
  }

  /** The timeouts of a command. */
  static ClientTimeouts timeout(Invocation call) {
    return call.value(Flag.TIMEOUT)
        .map(seconds -> ClientTimeouts.of(Duration.ofSeconds(Long.parseLong(seconds))))
        .orElseGet(() -> usualTimeout(call));
  }

  private static ClientTimeouts usualTimeout(Invocation call) {
    Command command = call.command();
    if (command.lasting() || call.mayBackUp()) {
      return ClientTimeouts.WORK;
    }
    boolean slow = command.group() == Group.ORDER || command.group() == Group.BACKUP;
    return slow ? ClientTimeouts.ORDER : ClientTimeouts.USUAL;
  }
}
