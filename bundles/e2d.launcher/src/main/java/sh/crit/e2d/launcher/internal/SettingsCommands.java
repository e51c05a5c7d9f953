package sh.crit.e2d.launcher.internal;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.config.ConfigurationFile;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * The commands that show and change settings. The running node shows and checks the settings; if no
 * node uses the configuration, the CLI process does. The CLI process always writes the file,
 * because the node may lack permission.
 */
@CommandSpec(name = "config show")
@CommandSpec(name = "config get")
@CommandSpec(name = "config set")
@CommandSpec(name = "config unset")
record SettingsCommands(OfflineContext context) implements OfflineCommand {

  @Override
  public int run(Call typed) throws E2dException, InterruptedException {
    ProcessEnvironment around = context.process();
    ConfigurationChoice choice = context.choice(typed);
    ConfigurationSource source = LibraryChecker.source(choice);
    Call call = withInput(typed);
    boolean changes = call.name().endsWith("set");
    if (changes) {
      call = call.with(ConfigurationFile.forCall(source, around.environment(), call));
    }
    OptionalInt answered =
        choice.text().isPresent() ? OptionalInt.empty() : ask(call, choice, changes);
    if (answered.isPresent()) {
      return answered.getAsInt();
    }
    return new AuditedRun(context).record(typed, call, whole -> runOnFile(whole, choice));
  }

  private int runOnFile(Call call, ConfigurationChoice choice) throws E2dException {
    CommandResult<?> result = context.node(choice).settings().run(call);
    String text =
        call.json() ? Gsons.UNESCAPED.toJson(result.value()) : result.text(TextLayout.PLAIN);
    return context.print(text + System.lineSeparator());
  }

  /**
   * Sends the command to the node, and returns its exit code, or empty if this process has to run
   * the command itself. If a node is running but unreachable, a command that only reads falls back
   * to the file, while a change fails.
   */
  private OptionalInt ask(Call call, ConfigurationChoice choice, boolean changes)
      throws E2dException {
    Optional<NodeFiles> files = files(choice);
    if (files.isEmpty()) {
      return OptionalInt.empty();
    }
    List<String> words = new ArrayList<>(new RemoteCommands(context).words(call));
    words.addAll(
        2, choice.file().map(file -> List.of("--config", file.toString())).orElse(List.of()));
    ClientTimeouts timeout = RemoteCommands.timeout(call, context.catalog());
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    try {
      int code =
          new ControlClient(files.get(), timeout, context.process().screen(), call.editor())
              .call(words, call.json(), answer, errors);
      if (code == ErrorCode.NOT_RUNNING.exitCode()) {
        return OptionalInt.empty();
      } else if (code != 0 && call.name().equals("config show")) {
        context.warn("only the file is shown, because the node cannot report its active settings");
        return OptionalInt.empty();
      }
      context.process().out().writeBytes(answer.toByteArray());
      context.process().err().writeBytes(errors.toByteArray());
      return OptionalInt.of(code);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.NOT_RUNNING && changes) {
        throw e;
      } else if (e.code() != ErrorCode.NOT_RUNNING) {
        context.warn(
            "only the file is shown, because the node cannot be queried: " + e.getMessage());
      }
      return OptionalInt.empty();
    }
  }

  /**
   * Returns the node's files, or empty if the data directory is unknown because of a configuration
   * error. That error is reported later, when the configuration file is read.
   */
  private Optional<NodeFiles> files(ConfigurationChoice choice) {
    try {
      return Optional.of(context.checker().files(choice));
    } catch (E2dException e) {
      return Optional.empty();
    }
  }

  /**
   * Replaces each value {@code -} by a line of standard input, which keeps a secret out of the
   * process list. Also removes --config, because the configuration has already been chosen.
   */
  private Call withInput(Call call) throws E2dException {
    List<String> arguments = new ArrayList<>(call.arguments());
    BufferedReader in =
        new BufferedReader(new InputStreamReader(context.process().in(), StandardCharsets.UTF_8));
    for (int i = 1; call.name().equals("config set") && i < arguments.size(); i += 2) {
      if (arguments.get(i).equals(OfflineContext.STANDARD_INPUT)) {
        arguments.set(
            i,
            line(in, arguments.get(i - 1))
                .orElseThrow(() -> call.wrong("standard input has no line for the value -")));
      }
    }
    Map<String, String> flags = new LinkedHashMap<>(call.flags());
    flags.remove("--config");
    return new Call(call.name(), arguments, flags);
  }

  private Optional<String> line(BufferedReader in, String key) {
    Console console = context.process().keyboard() ? System.console() : null;
    try {
      return console == null
          ? Optional.ofNullable(in.readLine())
          : Optional.ofNullable(console.readPassword("%s: ", key)).map(String::new);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> complete(Call call) {
    try {
      boolean piped = call.value("--config").equals(OfflineContext.STANDARD_INPUT);
      ConfigurationChoice choice = piped ? ConfigurationChoice.builtIn() : context.choice(call);
      return context.node(choice).settings().complete(call);
    } catch (E2dException e) {
      return List.of();
    }
  }
}
