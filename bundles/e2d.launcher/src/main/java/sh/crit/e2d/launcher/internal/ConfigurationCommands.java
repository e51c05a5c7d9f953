package sh.crit.e2d.launcher.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.Conversion;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker.Checked;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/**
 * The commands that check and convert the configuration of a node. The node need not be running.
 */
@CommandSpec(
    name = "config validate",
    summary = "checks the configuration and its files",
    section = Section.SETTINGS)
@CommandSpec(
    name = "config convert",
    summary = "prints the configuration in its newest version, v1beta1, without its comments",
    section = Section.SETTINGS)
@CommandSpec(name = "preflight")
record ConfigurationCommands(OfflineContext context) implements OfflineCommand {

  private record Valid(boolean valid, String source, List<String> warnings) {}

  @Override
  public int run(Call call) throws E2dException {
    return switch (call.name()) {
      case "config validate" -> validate(call);
      case "preflight" -> preflight();
      default -> convert(call);
    };
  }

  /** Answers a CheckRequest on standard input, sent by an e2d command that runs as root. */
  private int preflight() throws E2dException {
    CheckRequest request = Gsons.UNESCAPED.fromJson(context.standardInput(), CheckRequest.class);
    if (request == null) {
      throw CommandParser.usage("preflight is an internal command; use e2d config validate");
    }
    return context.print(Gsons.UNESCAPED.toJson(request.run(context.process().layout())) + "\n");
  }

  private int validate(Call call) throws E2dException {
    ConfigurationChoice choice = context.choice(call);
    ChosenNode chosen = context.node(choice);
    Checked node = chosen.read();
    Preflight.Report report = chosen.validate();
    report.require();
    List<String> warnings = new ArrayList<>();
    report.warnings().forEach(warning -> warnings.add(warning.toString()));
    node.location()
        .awaited()
        .ifPresent(data -> warnings.add("dataDir: a node would wait for " + data.line()));
    warnings.forEach(context::warn);
    return context.answer(
        call, new Valid(true, choice.label(), warnings), choice.label() + " is valid\n");
  }

  private int convert(Call call) throws E2dException {
    Conversion converted = ConfigurationLoader.convert(LibraryChecker.source(context.choice(call)));
    converted.warnings().forEach(warning -> context.warn(warning.toString()));
    return context.answer(call, Map.of("document", converted.document()), converted.document());
  }
}
