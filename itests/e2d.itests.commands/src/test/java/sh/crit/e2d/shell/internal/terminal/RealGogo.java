package sh.crit.e2d.shell.internal.terminal;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.apache.felix.service.command.Function;
import sh.crit.e2d.shell.internal.FakeCommands;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;
import sh.crit.e2d.shell.internal.gogo.ViewConverter;

/** Gogo's real runtime without a framework, with e2d's commands. */
public final class RealGogo implements AutoCloseable {
  private static final InputStream IN = System.in;
  private static final PrintStream OUT = System.out;
  private static final PrintStream ERR = System.err;

  private final ThreadIOImpl threadIo = new ThreadIOImpl();
  private final CommandProcessorImpl processor = new CommandProcessorImpl(threadIo);

  public RealGogo(FakeCommands services) {
    restoreStreams();
    threadIo.start();
    processor.addConverter(new ViewConverter());
    Function failover = (session, arguments) -> "of the plugin";
    processor.addCommand("acme", failover, "failover");
    GogoCommands.functions(
            services, () -> Map.of("acme:greet", "greets somebody", "acme:failover", ""))
        .forEach((name, command) -> processor.addCommand(GogoCommands.SCOPE, command, name));
  }

  /**
   * If a conversation ends just after its runtime was stopped, Gogo restores the runtime's streams,
   * and no other runtime can start on those.
   */
  private static void restoreStreams() {
    System.setIn(IN);
    System.setOut(OUT);
    System.setErr(ERR);
  }

  public Gogo gogo() {
    return new Gogo(processor, threadIo, this::installBuiltins);
  }

  private void installBuiltins() {
    if (!processor.getCommands().contains("gogo:echo")) {
      BuiltinCommands.all(processor, System::getProperty)
          .forEach((target, functions) ->
              functions.forEach(name -> processor.addCommand("gogo", target, name)));
    }
  }

  @Override
  public void close() {
    processor.stop();
    threadIo.stop();
  }
}
