package sh.crit.e2d.launcher.internal;

import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.launcher.internal.certs.CryptoLibrary;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;

/** {@code e2d restore}: sets a machine up from a recovery bundle, or else asks the running node. */
@CommandSpec(
    name = "restore",
    flags = {
      "--bundle FILE: sets up an empty machine from this recovery bundle, and creates the -c file",
      "--passphrase-file FILE: the file that contains the bundle's passphrase",
      "--host HOST: with --bundle: the address of this machine (detected)",
      "--peers HOST,...: with --bundle: the addresses of all new machines",
      "--data-dir DIR: with --bundle: the data directory (as installed, or as before)",
      "--keep-store: with --bundle: restores from the original backup store, and keeps using it"
    })
record BundleRestoreCommand(OfflineContext context) implements OfflineCommand {

  @Override
  public int run(Call call) throws E2dException {
    requireOneKind(call);
    if (!call.has("--bundle")) {
      return new RemoteCommands(context).ask(call);
    }
    ProcessEnvironment around = context.process();
    Path file = call.flag("--config").map(around::resolve).orElse(OfflineContext.SYSTEM_WIDE);
    try (CryptoLibrary library = CryptoLibrary.open(around.layout())) {
      BundleReport report =
          new BundleRestore(around, library.recovery(), FreeSpace::ofSystem).run(call, file);
      return context.answer(call, report, report.text());
    }
  }

  /** Refuses a call that mixes the flags for a recovery bundle with those for a running node. */
  private void requireOneKind(Call call) throws E2dException {
    List<String> own =
        context.catalog().ofProgram(call.name()).orElseThrow().flags().stream()
            .map(Flag::longName)
            .toList();
    boolean bundle = call.has("--bundle");
    for (String flag : call.flags().keySet()) {
      if (!bundle && own.contains(flag)) {
        throw call.wrong("takes " + flag + " only with --bundle FILE");
      }
      if (bundle && !own.contains(flag) && !flag.equals("--config") && !flag.equals("--output")) {
        throw call.wrong("--bundle does not take " + flag);
      }
    }
    if (bundle && !call.arguments().isEmpty()) {
      throw call.wrong("--bundle takes no ID, but got " + call.argument());
    }
    if (!bundle && call.arguments().isEmpty() && !call.has("--at") && !call.has("--to")) {
      throw call.wrong(
          "needs the ID of a backup (see e2d snapshot list), --at TIME, --to DIR or --bundle FILE");
    }
  }
}
