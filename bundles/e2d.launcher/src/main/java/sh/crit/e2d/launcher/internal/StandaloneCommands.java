package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.config.Configuration;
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
    flags = {"--url URL: the store to read (snapshot.file)", StandaloneCommands.KEY})
@CommandSpec(
    name = "snapshot rescue",
    flags = {"--url URL: the store to read (snapshot.file)", StandaloneCommands.KEY})
@CommandSpec(name = "snapshot list", flags = StandaloneCommands.KEY)
@CommandSpec(name = "snapshot verify", flags = StandaloneCommands.KEY)
@CommandSpec(name = "snapshot drill", flags = StandaloneCommands.KEY)
@CommandSpec(name = "snapshot check", flags = StandaloneCommands.KEY)
@CommandSpec(name = "usage")
@CommandSpec(name = "history")
@CommandSpec(name = "diff")
record StandaloneCommands(OfflineContext context) implements OfflineCommand {
  static final String KEY =
      "--key FILE: the key of encrypted backups (snapshot.keyFile or tls.caKey)";
  private static final String SECONDARY = "secondary";
  private static final Set<String> ON_ANY_STORE =
      Set.of("snapshot list", "snapshot verify", "snapshot drill", "snapshot check");
  private static final String WAL_WARNING =
      "e2d: etcd keeps its WAL in %s. A restore must replace that log too, or etcd replays it and"
          + " undoes the restore. See docs/start/companion.md in the manual.";

  @Override
  public int run(Call call) throws E2dException, InterruptedException {
    if (needsNode(call)) {
      return new RemoteCommands(context).ask(call);
    }
    return ON_ANY_STORE.contains(call.name()) && !ServiceVariables.isRerun(context)
        ? new AuditedRun(context).record(call, call, this::runHere)
        : runHere(call);
  }

  private int runHere(Call call) throws E2dException, InterruptedException {
    ConfigurationChoice choice = context.choice(call);
    // Another store than the service's may need other credentials.
    if (call.name().startsWith("snapshot ")
        && call.flag("--url").orElse(SECONDARY).equals(SECONDARY)) {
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
    Optional<Configuration> read = configuration(choice);
    Optional<Path> data = read.flatMap(all -> all.get(Keys.COMPANION_ETCD_DATA_DIR));
    return read.flatMap(all -> all.get(Keys.COMPANION_ETCD_WAL_DIR))
        .filter(wal ->
            !data.map(dir -> wal.equals(dir.resolve("member/wal")))
                .orElse(wal.endsWith("member/wal")));
  }

  private Optional<Configuration> configuration(ConfigurationChoice choice) {
    LoadResult result =
        new ConfigurationLoader(Set.of(), scheme -> true)
            .load(LibraryChecker.source(choice), context.process().environment());
    return result instanceof LoadResult.Loaded loaded
        ? Optional.of(loaded.configuration())
        : Optional.empty();
  }

  /** Returns the value of {@code --url}, with the configured URL for the word {@code secondary}. */
  private Optional<String> url(Call call, ConfigurationChoice choice) throws E2dException {
    if (!call.value("--url").equals(SECONDARY)) {
      return call.flag("--url");
    }
    String problem =
        "--url: the configuration is invalid or has no snapshot.secondary, so give the store's URL";
    return Optional.of(
        configuration(choice)
            .flatMap(all -> all.get(Keys.SNAPSHOT_SECONDARY))
            .orElseThrow(() -> call.wrong(problem)));
  }

  private boolean needsNode(Call call) {
    if (ON_ANY_STORE.contains(call.name())) {
      return !call.has("--key") && (!call.has("--url") || nodeUses(call));
    }
    return !call.name().startsWith("snapshot ") && !call.has("--file") && !call.has("--to-file");
  }

  /** Whether a node runs, and answers that {@code --url} is one of its stores. */
  private boolean nodeUses(Call call) {
    OutputStream nowhere = OutputStream.nullOutputStream();
    Duration patience = ClientTimeouts.USUAL.taken();
    try {
      NodeFiles files = context.checker().files(context.choice(call));
      return new ControlClient(
                  files, new ClientTimeouts(patience, patience), false, Call.Editor.NONE)
              .call(List.of("snapshot", "uses", "--", call.value("--url")), false, nowhere, nowhere)
          == OfflineContext.SUCCESS;
    } catch (E2dException e) {
      return false;
    }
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
                url(call, choice),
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
      // The store of --url is the only one that this process has.
      Map<String, String> flags = new LinkedHashMap<>(call.flags());
      flags.remove("--url");
      List<String> words =
          new RemoteCommands(context).words(new Call(call.name(), call.arguments(), flags));
      return new ControlClient(run.files(), time, around.screen(), Call.Editor.NONE)
          .call(words, call.json(), out, around.err());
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
