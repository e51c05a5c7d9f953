package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.launcher.internal.cli.Invocation;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.node.DataDisks;
import sh.crit.e2d.launcher.internal.node.LastConfiguration;

/** What the commands of the program share: its streams, and the choice of a configuration. */
final class ProgramContext {
  static final Path SYSTEM_WIDE = Path.of("/etc/e2d.yaml");
  static final int SUCCESS = 0;
  static final int DEGRADED = 1;
  private static final String PREFIX = "e2d: ";

  private final ProcessEnvironment around;
  private final Supplier<PrintStream> errorsOfNode;
  private PrintStream err;

  ProgramContext(ProcessEnvironment around, Supplier<PrintStream> errorsOfNode) {
    this.around = around;
    this.errorsOfNode = errorsOfNode;
    this.err = around.err();
  }

  /** From now on, messages go to the standard error of a node, which never blocks. */
  void becomeNode() {
    err = errorsOfNode.get();
  }

  void warn(String warning) {
    say("warning: " + warning);
  }

  void say(String line) {
    err.println(PREFIX + line);
  }

  int print(String text) {
    around.out().print(text);
    return SUCCESS;
  }

  ConfigurationChoice choice(Invocation call) throws E2dException {
    Optional<String> given = call.value(Flag.CONFIG);
    if (given.isPresent()) {
      return given.get().equals(Invocation.STANDARD_INPUT)
          ? ConfigurationChoice.ofText(standardInput())
          : ConfigurationChoice.ofFile(around.resolve(given.get()));
    }
    Optional<Path> remembered = last().recall();
    if (remembered.isPresent()) {
      return ConfigurationChoice.ofFile(remembered.get());
    }
    return Files.exists(SYSTEM_WIDE)
        ? ConfigurationChoice.ofFile(SYSTEM_WIDE)
        : ConfigurationChoice.builtIn();
  }

  LastConfiguration last() {
    return new LastConfiguration(around.layout(), around.environment());
  }

  DataDisks disks(NodeFiles files) {
    return new DataDisks(files, around.layout(), around.environment());
  }

  String standardInput() throws E2dException {
    try {
      return new String(around.in().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "cli.config",
          "standard input",
          "standard input cannot be read: " + e.getMessage(),
          e);
    }
  }
}
