package sh.crit.e2d.launcher.internal;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker.Checked;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** The commands that check and convert the configuration of a node, which need not run. */
@CommandSpec(
    name = "config validate",
    summary = "checks the configuration and its files",
    section = Section.SETTINGS)
@CommandSpec(
    name = "config convert",
    summary = "prints the configuration in its newest version, v1beta1, without its comments",
    section = Section.SETTINGS)
final class ConfigurationCommands implements ProgramCommand {
  private final ConfigurationChecker checker;
  private final ProgramContext context;

  ConfigurationCommands(ProgramContext context) {
    this.checker = context.checker();
    this.context = context;
  }

  @Override
  public int run(Call call) throws E2dException, InterruptedException {
    return switch (call.name()) {
      case "config validate" -> validate(call);
      case "config convert" -> convertConfiguration(call);
      default -> throw new IllegalArgumentException(call.name());
    };
  }

  private int validate(Call call) throws E2dException {
    ConfigurationChoice choice = context.choice(call);
    Checked node = checker.check(choice);
    List<String> warnings = new ArrayList<>(node.warnings());
    context
        .disks(node.files())
        .awaited()
        .ifPresent(disk -> warnings.add("dataDir: a node would wait for " + disk));
    warnings.forEach(context::warn);
    return context.print(ConfigurationReport.fine(choice.label(), warnings, call.json()));
  }

  private int convertConfiguration(Call call) throws E2dException {
    ConfigurationChecker.Converted converted = checker.convert(context.choice(call));
    converted.warnings().forEach(context::warn);
    return context.print(ConfigurationReport.converted(converted.document(), call.json()));
  }
}
