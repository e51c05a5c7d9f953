package sh.crit.e2d.launcher.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.files.SavedText;
import sh.crit.e2d.common.machine.ListedDisk;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Relocation;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.RecoveryFiles;
import sh.crit.e2d.internal.files.RecoveryFiles.Contents;
import sh.crit.e2d.launcher.internal.node.ProcessLock;
import sh.crit.e2d.spi.command.Call;

/**
 * {@code restore --bundle}: sets up an empty machine from a recovery bundle, so that its node
 * restores the cluster when it starts. Nothing is written before the whole bundle is authenticated.
 * The configuration is written last, because a node that has the configuration but not the backup
 * could bootstrap an empty cluster.
 */
final class BundleRestore {
  private static final String VARIABLE = "E2D_BUNDLE_PASSPHRASE";
  private static final Path SYSTEM_KEYS = Path.of("/etc/e2d/pki");

  /**
   * Matches the dataDir line, the only line of the shipped configuration that the installer edits.
   */
  private static final Pattern DATA_DIR = Pattern.compile("(?m)^dataDir: /.*$");

  private final ProcessEnvironment around;
  private final RecoveryFiles bundles;
  private final FreeSpace free;

  /**
   * The plan of a restore.
   *
   * @param replaces whether an existing configuration file, unchanged since installation, is
   *     replaced
   * @param store the directory that the backup is unpacked to; empty to keep using the old
   *     cluster's backup store
   */
  private record Plan(
      Path config,
      boolean replaces,
      Relocation.Place place,
      Relocation.Moved moved,
      String previousStore,
      Optional<Path> store) {}

  BundleRestore(ProcessEnvironment around, RecoveryFiles bundles, FreeSpace free) {
    this.around = around;
    this.bundles = bundles;
    this.free = free;
  }

  /**
   * Writes the TLS keys, the backup and the configuration.
   *
   * @param config the file to create
   * @throws E2dException with a one-line message; nothing was changed in that case
   */
  BundleReport run(Call call, Path config) throws E2dException {
    if (call.flag("--config").filter(OfflineContext.STANDARD_INPUT::equals).isPresent()) {
      throw refused(
          ErrorCode.BAD_USAGE, "restore --bundle writes the configuration; give -c a FILE");
    }
    Path bundle = around.resolve(call.flag("--bundle").orElseThrow());
    if (Files.exists(bundle) && !Files.isRegularFile(bundle)) {
      throw refused(ErrorCode.BAD_USAGE, bundle + " is not a file; specify the bundle file");
    }
    try {
      Optional<Path> installed = installedDataDir(config);
      String passphrase = passphrase(call);
      Contents contents = bundles.read(bundle, passphrase);
      Plan plan = plan(call, config, installed, contents);
      try (NewFiles files = new NewFiles(List.of(plan.place().dataDir(), plan.place().pki()))) {
        requireEmpty(files, plan, contents);
        writeKeys(files, plan, contents);
        Configuration checked = Relocation.check(plan.moved().document());
        if (plan.store().isPresent()) {
          unpack(files, bundle, passphrase, plan.store().get(), contents);
        }
        rememberBackups(files, plan);
        files.readOnlyFile(config, plan.moved().document().getBytes(UTF_8), plan.replaces());
        files.keep();
        return report(plan, contents.description(), checked, files.owner());
      }
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.bundle",
          config.toString(),
          "this machine cannot be set up: " + FileErrors.fileAndReason(e),
          e);
    }
  }

  private String passphrase(Call call) throws E2dException {
    if (call.has("--passphrase-file")) {
      return bundles.passphrase(around.resolve(call.flag("--passphrase-file").orElseThrow()));
    }
    // Strips a byte order mark and a carriage return, which a shell keeps when it sets the variable
    // from a file.
    return SavedText.withoutMark(around.environment().getOrDefault(VARIABLE, ""))
        .lines()
        .findFirst()
        .orElseThrow(() ->
            refused(
                ErrorCode.BAD_USAGE,
                "the bundle needs its passphrase; give --passphrase-file FILE, or set "
                    + VARIABLE));
  }

  /**
   * Returns the data directory that the configuration file specifies; empty if there is no file.
   * Refuses a file that has been changed since installation.
   */
  private Optional<Path> installedDataDir(Path config) throws IOException, E2dException {
    if (!FileTree.exists(config)) {
      return Optional.empty();
    }
    Path shipped = around.layout().home().resolve("config").resolve("e2d.yaml");
    if (Files.isRegularFile(config, LinkOption.NOFOLLOW_LINKS)
        && Files.exists(shipped)
        && !Files.isSameFile(config, shipped)) {
      Matcher line = DATA_DIR.matcher(Files.readString(config, ISO_8859_1));
      String template = DATA_DIR.matcher(Files.readString(shipped, ISO_8859_1)).replaceFirst("");
      if (line.replaceFirst("").equals(template) && line.find(0)) {
        Path dataDir = Relocation.of(Files.readString(config, UTF_8)).dataDir();
        requireUnused(new NodeFiles(dataDir));
        return Optional.of(dataDir);
      }
    }
    throw refused(
        ErrorCode.PRECONDITION_FAILED,
        config + " exists, and is not overwritten; move it away, or specify a new file with -c");
  }

  private Plan plan(Call call, Path config, Optional<Path> installed, Contents contents)
      throws E2dException {
    Relocation previous;
    try {
      previous = Relocation.of(contents.configuration());
    } catch (E2dException e) {
      throw refused(
          e.code(),
          "this e2d cannot read the bundle's configuration; install e2d "
              + contents.description().versions().get("e2d")
              + " ("
              + e.getMessage()
              + ")");
    }
    Path dataDir =
        call.flag("--data-dir")
            .map(around::resolve)
            .or(() -> installed)
            .orElseGet(previous::dataDir);
    Optional<Path> store =
        Optional.of(new NodeFiles(dataDir).home().resolve("recovered"))
            .filter(any -> !call.has("--keep-store"));
    Relocation.Place place =
        new Relocation.Place(
            call.flag("--host"),
            call.flag("--peers"),
            dataDir,
            config.equals(OfflineContext.SYSTEM_WIDE) ? SYSTEM_KEYS : config.resolveSibling("pki"),
            store
                .map(at -> at.resolve(RecoveryFiles.STORE_NAME).toUri().toString())
                .orElseGet(previous::store));
    return new Plan(
        config, installed.isPresent(), place, previous.to(place), previous.store(), store);
  }

  private static void requireUnused(NodeFiles files) throws IOException, E2dException {
    try (NewFiles none = new NewFiles(List.of(files.dataDir()))) {
      for (Path used : List.of(files.e2dLock(), files.e2dPid(), files.seenBackups())) {
        none.requireNoLink(used);
      }
    }
    Optional<ListedDisk> disk = Mounts.OF_MACHINE.missingAbove(files.database());
    if (disk.isPresent()) {
      throw refused(
          ErrorCode.PRECONDITION_FAILED,
          "the disk of %s is not mounted, and may have data; mount it, or remove it from %s"
              .formatted(disk.get().place(), disk.get().listedIn()));
    }
    ProcessLock.requireFree(files);
    if (FileTree.exists(files.member())) {
      throw refused(
          ErrorCode.PRECONDITION_FAILED,
          files.member()
              + " exists: this machine has a member's data, and a bundle can be restored only on an empty machine");
    }
  }

  private void requireEmpty(NewFiles files, Plan plan, Contents contents)
      throws IOException, E2dException {
    requireUnused(new NodeFiles(plan.place().dataDir()));
    for (String name : plan.moved().files()) {
      Path file = plan.place().pki().resolve(name);
      if (!contents.files().containsKey(name)) {
        throw refused(
            ErrorCode.SNAPSHOT_UNSUPPORTED, "the bundle lacks " + name + "; use another one");
      }
      if (FileTree.exists(file) && !Arrays.equals(files.read(file), contents.files().get(name))) {
        throw refused(
            ErrorCode.PRECONDITION_FAILED,
            file + " differs from the bundle's, and is not overwritten; move it away");
      }
    }
    if (plan.store().isPresent() && FileTree.exists(plan.store().get())) {
      throw refused(
          ErrorCode.PRECONDITION_FAILED,
          plan.store().get() + " has backups of an earlier restore; move it away");
    }
    Path disk = plan.place().dataDir();
    while (!Files.exists(disk)) {
      disk = disk.getParent();
    }
    long needed =
        contents.description().databaseSize()
            + (plan.store().isPresent() ? contents.backupBytes() : 0);
    if (free.at(disk) < needed) {
      throw refused(
          ErrorCode.STORAGE_UNUSABLE,
          "not enough free space: %s has %s free, and the restore needs %s; specify another --data-dir"
              .formatted(disk, HumanText.size(free.at(disk)), HumanText.size(needed)));
    }
  }

  private static void writeKeys(NewFiles files, Plan plan, Contents contents) throws IOException {
    for (String name : plan.moved().files()) {
      Path file = plan.place().pki().resolve(name);
      if (!FileTree.exists(file)) {
        files.file(file, contents.files().get(name), false);
      }
    }
  }

  private void unpack(NewFiles files, Path bundle, String passphrase, Path store, Contents read)
      throws IOException, E2dException {
    Path part = store.resolveSibling(store.getFileName() + ".part");
    files.requireNoLink(part.getParent());
    FileTree.delete(part);
    files.staging(part);
    if (!bundles.unpack(bundle, passphrase, part).description().equals(read.description())) {
      throw refused(ErrorCode.PRECONDITION_FAILED, bundle + " was replaced meanwhile; try again");
    }
    files.complete(part, store);
  }

  /**
   * Records that the new and the previous backup store have backups. If a store turns out to be
   * empty, the node then waits instead of bootstrapping an empty cluster.
   */
  private static void rememberBackups(NewFiles files, Plan plan) throws IOException {
    Path seen = new NodeFiles(plan.place().dataDir()).seenBackups();
    boolean there = FileTree.exists(seen);
    Set<String> urls = new LinkedHashSet<>();
    if (there) {
      new String(files.read(seen), UTF_8).lines().forEach(urls::add);
    }
    urls.add(plan.place().store());
    urls.add(plan.previousStore());
    files.file(seen, (String.join("\n", urls) + "\n").getBytes(UTF_8), there);
  }

  private BundleReport report(
      Plan plan, RecoveryFiles.Description of, Configuration checked, String owner) {
    List<String> next = new ArrayList<>();
    next.add(
        "make sure that the old cluster is gone or permanently stopped, or two clusters will accept writes (split brain)");
    if (checked.requiredClusterSize() > 1) {
      next.add(
          "run this command on the other "
              + (checked.requiredClusterSize() - 1)
              + " machines, each with its own --host (this one is "
              + checked.host()
              + ")");
    }
    boolean service = plan.config().equals(OfflineContext.SYSTEM_WIDE) && owner.equals("e2d");
    next.add(
        "start every node, which restores the backup: "
            + (service ? "systemctl enable --now e2d" : "e2d start -c " + plan.config()));
    if (plan.store().isPresent()) {
      next.add(
          "when e2d status says running, and not before, set snapshot.file to a store off these machines; after the first backup there, delete "
              + plan.store().get());
    }
    next.add(
        "give clients the new addresses"
            + (checked.network().client().tls() ? "; their certificates are still valid" : ""));
    return new BundleReport(
        plan.config().toString(),
        plan.place().dataDir().toString(),
        plan.place().store(),
        of.backup(),
        of.revision(),
        of.time(),
        of.clusterId(),
        of.node(),
        notes(plan, of),
        next);
  }

  private List<String> notes(Plan plan, RecoveryFiles.Description of) {
    List<String> notes = new ArrayList<>();
    if (plan.replaces()) {
      notes.add(plan.config() + " was unchanged since installation, and has been replaced");
    }
    notes.add(
        plan.store().isPresent()
            ? "backups went to "
                + plan.previousStore()
                + "; if that store still exists, it may have newer ones, so set snapshot.file to it before the first start"
            : "the bundle's backup is not used: the nodes wait for "
                + plan.previousStore()
                + ", whose credentials are not in the bundle");
    notes.addAll(plan.moved().notes());
    List<String> etcds = Versions.of(around.layout()).etcds();
    String previousEtcd = of.versions().getOrDefault("etcd", "");
    if (!previousEtcd.isEmpty() && !etcds.contains(previousEtcd)) {
      notes.add(
          "the cluster ran etcd "
              + previousEtcd
              + ", and this e2d comes with "
              + (etcds.isEmpty() ? "none" : String.join(" and ", etcds))
              + "; etcd.binary selects another");
    }
    of.plugins()
        .forEach((file, version) -> {
          if (!Files.exists(around.layout().plugins().resolve(file))) {
            notes.add(
                "the old node had the plugin "
                    + file
                    + " "
                    + version
                    + "; copy it to "
                    + around.layout().plugins());
          }
        });
    return notes;
  }

  private static E2dException refused(ErrorCode code, String message) {
    return new E2dException(code, "launcher.bundle", "restore", message);
  }
}
