package sh.crit.e2d.launcher.internal;

import java.nio.file.Path;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.KeyFiles;
import sh.crit.e2d.api.service.Snapshots;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.config.StoreAccess;
import sh.crit.e2d.launcher.internal.cli.Invocation;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.node.StandaloneRun;

/** The commands that only read a file or a store, and so need no node. */
record StandaloneCommands(ProcessEnvironment around, ProgramContext context) {

  int run(Invocation call) throws E2dException {
    try (StandaloneRun run = new StandaloneRun(around.layout(), around.environment())) {
      Path dataDir = run.files().dataDir();
      if (call.command() == Command.SNAPSHOT_EXPORT) {
        StoreAccess store =
            new StoreAccess(
                LibraryChecker.source(context.choice(call)),
                call.value(Flag.STORE),
                call.value(Flag.KEY).map(around::resolve));
        run.start(store.properties(dataDir, around.environment()), Snapshots.class, Versions.own());
      } else {
        Map<String, Object> shell = Map.of("dataDir", dataDir.toString());
        run.start(Map.of("sh.crit.e2d.shell", shell), KeyFiles.class, Versions.own());
      }
      ClientTimeouts time =
          call.has(Flag.TIMEOUT) ? RemoteCommands.timeout(call) : ClientTimeouts.WORK;
      return new ControlClient(run.files(), time, around.screen())
          .call(call.words(around::resolve), call.json(), around.out(), around.err());
    }
  }
}
