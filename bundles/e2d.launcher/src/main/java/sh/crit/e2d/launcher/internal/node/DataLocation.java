package sh.crit.e2d.launcher.internal.node;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/**
 * Checks that a node's data is where the node will look for it. If a disk is not mounted, or the
 * data is still in the previous {@code dataDir}, the node starts nothing and writes nothing.
 */
public final class DataLocation {
  /**
   * A directory for the node's memory, which systemd creates for the e2d service. The service's
   * home directory cannot be used, because it is the data directory.
   */
  private static final Path OF_SERVICE = Path.of("/var/lib/e2d-disks");

  private final NodeMemory memory;
  private final NodeFiles files;
  private final Mounts mounts;
  private final List<NodeMemory.Fact> lastDataDirs;

  /**
   * Reads nothing yet.
   *
   * @param identities the node's identifiers, under each of which its data directory is recorded
   */
  DataLocation(NodeMemory memory, Mounts mounts, List<String> identities) {
    this.memory = memory;
    this.files = new NodeFiles(memory.dataDir());
    this.mounts = mounts;
    this.lastDataDirs = identities.stream().map(memory::lastDataDir).toList();
  }

  /**
   * Creates the check for a node, which is identified by its configuration source. A file
   * configures only one node. Nodes that are configured by environment variables or standard input
   * can share a source, and are distinguished by their peer address.
   */
  public static DataLocation of(
      Configuration configuration,
      ConfigurationChoice choice,
      InstallLayout layout,
      Map<String, String> environment) {
    List<String> identities = new ArrayList<>();
    Listener peer = configuration.network().peer();
    identities.add(choice.label() + " " + peer.bindHost() + ":" + peer.port());
    if (choice.file().isPresent() && !environment.containsKey("E2D_DATA_DIR")) {
      identities.add(choice.label());
    }
    return new DataLocation(
        new NodeMemory(
            configuration.dataDir(), memoryDirectories(choice.file(), layout, environment)),
        Mounts.OF_MACHINE,
        identities);
  }

  /**
   * The directories, in order of preference, where the {@link NodeMemory} may store its copy
   * outside the data directory. A copy next to the configuration file survives a reinstallation,
   * and is deleted together with the directory of a trial setup.
   */
  public static List<Path> memoryDirectories(
      Optional<Path> configuration, InstallLayout layout, Map<String, String> environment) {
    List<Path> all = new ArrayList<>(LastConfiguration.directories(layout, environment));
    if (Files.isDirectory(OF_SERVICE)) {
      all.add(1, OF_SERVICE);
    }
    configuration.ifPresent(
        file -> all.add(0, file.resolveSibling("." + file.getFileName() + ".memory")));
    return all;
  }

  /** The facts that the node remembers between starts. */
  public NodeMemory memory() {
    return memory;
  }

  /** Returns the disk or data that a start must wait for, with the remedy; empty if none. */
  public Optional<Awaited> awaited() {
    return new DataDisks(memory, mounts)
        .awaited()
        .or(() -> lastDataDirs.stream().flatMap(fact -> leftBehind(fact).stream()).findFirst());
  }

  private Optional<Awaited> leftBehind(NodeMemory.Fact lastDataDir) {
    return previous(lastDataDir)
        .filter(this::hasDataLeft)
        .map(previous ->
            WaitingState.DATA_LEFT_BEHIND.of(
                previous.dataDir(),
                files.dataDir(),
                Files.exists(files.database()) ? "other data or an incomplete copy" : "no data",
                commandToForget()));
  }

  private String commandToForget() {
    List<Path> all = lastDataDirs.stream().flatMap(fact -> fact.copies().stream()).toList();
    return new NodeMemory.Fact(Optional.empty(), all, false).commandToForget();
  }

  private Optional<NodeFiles> previous(NodeMemory.Fact lastDataDir) {
    return lastDataDir
        .recall()
        .map(path -> new NodeFiles(Path.of(path)))
        .filter(previous -> !previous.equals(files));
  }

  /**
   * Whether the previous directory still has data that was not copied, or may have data on a disk
   * that is not mounted.
   */
  private boolean hasDataLeft(NodeFiles previous) {
    if (Files.exists(previous.database())) {
      return !isCopyOf(previous);
    }
    NodeMemory there = new NodeMemory(previous.dataDir(), memory.directories());
    return Files.notExists(files.database()) && new DataDisks(there, mounts).awaited().isPresent();
  }

  /**
   * Whether the data directory is a complete copy of the previous one, made after the last write. A
   * waiting node must not start while the operator is still copying.
   */
  private boolean isCopyOf(NodeFiles previous) {
    try (Stream<Path> all = Files.walk(previous.member(), FileVisitOption.FOLLOW_LINKS)) {
      return Stream.concat(all, Stream.of(previous.state()))
          .filter(Files::isRegularFile)
          .allMatch(original ->
              isCopyOf(
                  original.toFile(),
                  files.dataDir().resolve(previous.dataDir().relativize(original)).toFile()));
    } catch (IOException | UncheckedIOException e) {
      return false;
    }
  }

  /**
   * Compares sizes and modification times. Only whole seconds are compared, because tar and some
   * file systems drop the fraction.
   */
  private static boolean isCopyOf(File original, File copy) {
    return copy.length() == original.length()
        && TimeUnit.MILLISECONDS.toSeconds(copy.lastModified())
            >= TimeUnit.MILLISECONDS.toSeconds(original.lastModified());
  }

  /**
   * Returns the previous data directory if an etcd still runs on it. The node keeps using that
   * directory until it is stopped, so that an update of e2d does not leave this etcd without
   * supervision.
   */
  public Optional<Path> stillServing() {
    return lastDataDirs.stream()
        .flatMap(fact -> previous(fact).stream())
        .filter(previous -> !NodeProcesses.etcds(previous).isEmpty())
        .map(NodeFiles::dataDir)
        .findFirst();
  }

  /** Records the data directory and its disks, and returns a warning if that fails. */
  public Optional<String> remember() {
    Optional<String> warning = new DataDisks(memory, mounts).remember();
    try {
      for (NodeMemory.Fact fact : lastDataDirs) {
        Optional<NodeFiles> previous = previous(fact);
        if (previous.isPresent()) {
          memory.continueFrom(previous.get().dataDir());
        }
        fact.keep(files.dataDir().toString());
      }
    } catch (IOException e) {
      return warning.or(() ->
          Optional.of(
              "e2d cannot record where its data is (%s), so it would not notice a change of dataDir or an emptied directory; set XDG_STATE_HOME to a writable directory"
                  .formatted(FileErrors.fileAndReason(e))));
    }
    return warning;
  }
}
