package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.StoreAccess;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.node.StandaloneRun;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;

/** The commands that only read a file or a backup store, and so need no running node. */
@CommandSpec(
    name = "snapshot export",
    flags = {
      "--url URL: the store to read (snapshot.file)",
      "--key FILE: the key of encrypted backups (snapshot.keyFile or tls.caKey)"
    })
@CommandSpec(
    name = "snapshot rescue",
    flags = {
      "--url URL: the store to read (snapshot.file)",
      "--key FILE: the key of encrypted backups (snapshot.keyFile or tls.caKey)"
    })
@CommandSpec(
    name = "snapshot drill",
    flags = {
      "--url URL: tests this store, without a running node",
      "--key FILE: the key of encrypted backups (snapshot.keyFile or tls.caKey)"
    })
@CommandSpec(name = "usage")
@CommandSpec(name = "history")
@CommandSpec(name = "diff")
record StandaloneCommands(OfflineContext context) implements OfflineCommand {
  private static final String WAL_WARNING =
      "e2d: etcd keeps its WAL in %s. A restore must replace that log too, or etcd replays it and"
          + " undoes the restore. See docs/start/companion.md in the manual.";

  @Override
  public int run(Call call) throws E2dException, InterruptedException {
    if (needsNode(call)) {
      return new RemoteCommands(context).ask(call);
    }
    ConfigurationChoice choice = context.choice(call);
    // Another store than the service's may need other credentials.
    if (call.name().startsWith("snapshot ") && !call.has("--url")) {
      OptionalInt done = ServiceVariables.rerun(context, call, choice);
      if (done.isPresent()) {
        return done.getAsInt();
      }
    }
    int exitCode = runWithoutNode(call, choice, context.process().out());
    if (exitCode == OfflineContext.SUCCESS && call.name().equals("snapshot export")) {
      separateWal(choice).map(WAL_WARNING::formatted).ifPresent(context.process().err()::println);
    }
    return exitCode;
  }

  /**
   * Returns the WAL directory of an externally managed etcd if it is configured in a separate
   * location, where a restore into the data directory would miss it.
   */
  private Optional<Path> separateWal(ConfigurationChoice choice) {
    LoadResult result =
        new ConfigurationLoader(Set.of(), scheme -> true)
            .load(LibraryChecker.source(choice), context.process().environment());
    if (!(result instanceof LoadResult.Loaded loaded)) {
      return Optional.empty();
    }
    Optional<Path> data = loaded.configuration().get(Keys.COMPANION_ETCD_DATA_DIR);
    return loaded
        .configuration()
        .get(Keys.COMPANION_ETCD_WAL_DIR)
        .filter(wal ->
            !data.map(dir -> wal.equals(dir.resolve("member/wal")))
                .orElse(wal.endsWith("member/wal")));
  }

  private static boolean needsNode(Call call) {
    return switch (call.name()) {
      case "snapshot export", "snapshot rescue" -> false;
      case "snapshot drill" -> !call.has("--url") && !call.has("--key");
      default -> !call.has("--file") && !call.has("--to-file");
    };
  }

  /** Runs a command that an OSGi bundle implements, in this process instead of the node. */
  int runWithoutNode(Call call, ConfigurationChoice choice, OutputStream out) throws E2dException {
    ProcessEnvironment around = context.process();
    String component = context.catalog().ofNode(call.name()).orElseThrow().className();
    try (StandaloneRun run = new StandaloneRun(around.layout(), around.environment())) {
      Path dataDir = run.files().dataDir();
      if (call.name().startsWith("snapshot ")) {
        StoreAccess store =
            new StoreAccess(
                LibraryChecker.source(choice),
                call.flag("--url"),
                call.flag("--key").map(around::resolve));
        if (call.name().equals("snapshot export") && !call.has("--url")) {
          copyClusterRecord(choice, run.files());
        }
        run.start(
            store.properties(
                dataDir, around.environment(), PluginSettings.in(around.layout().plugins())),
            component,
            Versions.own());
      } else {
        Map<String, Object> shell = Map.of("dataDir", dataDir.toString());
        run.start(Map.of("sh.crit.e2d.shell", shell), component, Versions.own());
      }
      ClientTimeouts time =
          call.has("--timeout")
              ? RemoteCommands.timeout(call, context.catalog())
              : ClientTimeouts.WORK;
      return new ControlClient(run.files(), time, around.screen(), Call.Editor.NONE)
          .call(new RemoteCommands(context).words(call), call.json(), out, around.err());
    }
  }

  /**
   * Copies the file that identifies the configured node's cluster into the data directory that the
   * command uses in this process. Writes an empty file if the cluster is unknown.
   */
  private void copyClusterRecord(ConfigurationChoice choice, NodeFiles to) throws E2dException {
    try {
      Files.write(to.companionHistory(), ownHistory(choice));
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.standalone",
          to.home().toString(),
          FileErrors.fileAndReason(e),
          e);
    }
  }

  private byte[] ownHistory(ConfigurationChoice choice) {
    try {
      return Files.readAllBytes(context.checker().files(choice).companionHistory());
    } catch (IOException | E2dException e) {
      return new byte[0];
    }
  }
}
