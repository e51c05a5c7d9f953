package sh.crit.e2d.launcher.internal;

import java.io.PrintStream;
import java.util.List;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.launcher.internal.cli.CommandLine;
import sh.crit.e2d.launcher.internal.cli.Completion;
import sh.crit.e2d.launcher.internal.cli.Help;
import sh.crit.e2d.launcher.internal.cli.Invocation;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker;
import sh.crit.e2d.launcher.internal.node.LaunchLogging;

/** Carries out a command line and returns an exit code. */
public final class Program {

  private final ProcessEnvironment around;
  private final ConfigurationChecker checker;
  private final ProgramContext context;
  private final LifecycleCommands lifecycle;
  private final SetupCommands setup;
  private final RemoteCommands remote;

  public Program(ProcessEnvironment around) {
    this(
        around,
        new LibraryChecker(around.layout(), around.environment()),
        LaunchLogging::queueStandardStreams);
  }

  /** The supplier gives the standard error of a node, which never blocks. */
  Program(
      ProcessEnvironment around, ConfigurationChecker checker, Supplier<PrintStream> errorsOfNode) {
    this.around = around;
    this.checker = checker;
    this.context = new ProgramContext(around, errorsOfNode);
    this.lifecycle = new LifecycleCommands(around, checker, context);
    this.setup = new SetupCommands(around, checker, context);
    this.remote = new RemoteCommands(around, checker, context);
  }

  /**
   * Reports problems that a user can fix with a line on standard error and an exit code, without an
   * exception.
   */
  public int run(List<String> words) {
    try {
      Invocation call = CommandLine.parse(words);
      if (call.command() != Command.RUN && call.command() != Command.TRAIN) {
        LaunchLogging.none();
      }
      int code = run(call);
      around.out().flush();
      return code;
    } catch (E2dException e) {
      e.getMessage().lines().forEach(context::say);
      return e.code().exitCode();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ProgramContext.DEGRADED;
    }
  }

  private int run(Invocation call) throws E2dException, InterruptedException {
    return switch (call.command()) {
      case HELP -> context.print(Help.text(call.arguments()));
      case NONE -> usage();
      case COMPLETION -> context.print(Completion.script(call.arguments()));
      case VERSION -> context.print(Versions.of(around.layout()).format(call.json()));
      case CERTS, CERTS_INIT -> setup.makeCertificates(call);
      case CERTS_ISSUE -> certificates().issue(call);
      case CERTS_RENEW -> certificates().renew(call);
      case CERTS_REMEMBER -> certificates().remember(call);
      case CONFIG, CONFIG_VALIDATE -> setup.validate(call);
      case CONFIG_CONVERT -> setup.convertConfiguration(call);
      case CONFIG_SHOW -> setup.showConfiguration(call);
      case RUN -> lifecycle.runNode(call);
      case START -> lifecycle.start(call);
      case STOP -> lifecycle.stop(call);
      case DETACH -> lifecycle.detach(call);
      case SHELL -> remote.shell(call);
      case RESTORE -> call.has(Flag.BUNDLE) ? setup.restoreBundle(call) : remote.ask(call);
      case DOCTOR -> new DoctorCommand(checker, context, remote).run(call);
      case REPORT -> remote.report(call);
      case TRAIN -> lifecycle.train();
      default ->
          call.needsNoNode() ? new StandaloneCommands(around, context).run(call) : remote.ask(call);
    };
  }

  private CertificateCommands certificates() {
    return new CertificateCommands(around, checker, context, remote);
  }

  /** Without a command nothing was done, so the exit code is that of wrong usage. */
  private int usage() throws E2dException {
    around.err().print(Help.text(List.of()));
    return ErrorCode.BAD_USAGE.exitCode();
  }
}
