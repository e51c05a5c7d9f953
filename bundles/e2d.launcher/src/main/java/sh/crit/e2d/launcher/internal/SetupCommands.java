package sh.crit.e2d.launcher.internal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.launcher.internal.certs.CertsInit;
import sh.crit.e2d.launcher.internal.certs.CryptoLibrary;
import sh.crit.e2d.launcher.internal.cli.Invocation;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker.Checked;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker.Value;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.spi.crypto.CertificateFiles.Report;
import sh.crit.e2d.spi.http.Proxies;

/** The commands that create or check the files of a node, which need not run. */
final class SetupCommands {
  private final ProcessEnvironment around;
  private final ConfigurationChecker checker;
  private final ProgramContext context;

  SetupCommands(ProcessEnvironment around, ConfigurationChecker checker, ProgramContext context) {
    this.around = around;
    this.checker = checker;
    this.context = context;
  }

  int makeCertificates(Invocation call) throws E2dException {
    Report made = new CertsInit(around.layout(), around::resolve).run(call);
    made.warnings().forEach(context::warn);
    around.out().println(CertsInit.format(made, call.json()));
    if (!call.json() && made.written().stream().anyMatch(file -> file.endsWith("client.crt"))) {
      context.say("copy client.crt to the nodes with ca.crt, so that they warn before it ends");
    }
    return ProgramContext.SUCCESS;
  }

  int restoreBundle(Invocation call) throws E2dException {
    Path file = call.value(Flag.CONFIG).map(around::resolve).orElse(ProgramContext.SYSTEM_WIDE);
    try (CryptoLibrary library = CryptoLibrary.open(around.layout().home().resolve("bundles"))) {
      return context.print(
          new BundleRestore(around, library.recovery(), FreeSpace::ofSystem)
              .run(call, file)
              .format(call.json()));
    }
  }

  int validate(Invocation call) throws E2dException {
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

  int convertConfiguration(Invocation call) throws E2dException {
    ConfigurationChecker.Converted converted = checker.convert(context.choice(call));
    converted.warnings().forEach(context::warn);
    return context.print(ConfigurationReport.converted(converted.document(), call.json()));
  }

  int showConfiguration(Invocation call) throws E2dException {
    List<Value> values = new ArrayList<>(checker.check(context.choice(call)).values());
    Proxies.ofEnvironment()
        .shown()
        .forEach((name, value) -> values.add(new Value(name, value, "environment")));
    return context.print(ConfigurationReport.values(values, call.json()));
  }
}
