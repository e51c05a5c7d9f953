package sh.crit.e2d.common.machine;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.text.ShellQuoting;

/**
 * Persists facts about a node's earlier setup, so that a missing configuration key, an empty
 * directory or an unmounted disk does not turn off a protection such as TLS. Only an explicitly
 * configured value or a command changes a fact.
 *
 * <p>Each fact is a small file with up to two copies. The copy in the data directory moves with the
 * data, and survives a new installation of e2d. The copy outside that directory survives the loss
 * of the data. Every call reads the files again, so the launcher and the OSGi bundles share no
 * other state.
 *
 * @param dataDir the data directory, absolute and normalized
 * @param directories the possible directories for the outside copy, the preferred one first
 */
public record NodeMemory(Path dataDir, List<Path> directories) {
  /**
   * The OSGi framework property that passes the directories for the outside copy to the bundles.
   */
  public static final String PROPERTY = "e2d.memory";

  /** A memory that has no facts, and cannot store any. */
  public static final NodeMemory NONE = new NodeMemory(Path.of("/dev/null"), List.of());

  public NodeMemory {
    directories = directories.stream().filter(each -> !each.startsWith(dataDir)).toList();
  }

  /**
   * Returns the node's memory from the OSGi framework's properties; empty if the framework runs no
   * node.
   */
  public static Optional<NodeMemory> ofNode(UnaryOperator<String> properties) {
    return Optional.ofNullable(properties.apply("e2d.dataDir"))
        .map(dataDir -> new NodeMemory(Path.of(dataDir), directories(properties)));
  }

  /** The directories that {@link #PROPERTY} lists. */
  public static List<Path> directories(UnaryOperator<String> properties) {
    return Optional.ofNullable(properties.apply(PROPERTY)).stream()
        .flatMap(text -> Stream.of(text.split(File.pathSeparator)))
        .map(Path::of)
        .toList();
  }

  /** The last {@code cluster.size} that was configured, or adopted from the other nodes. */
  public Fact size() {
    return ofData("size", false);
  }

  /** Present if the backups of this data have been encrypted. */
  public Fact encryption() {
    return ofData("encryption", false);
  }

  /** Whether the node's gossip has been secured, so that it never falls back to plain gossip. */
  public Fact securedGossip() {
    return ofData("gossip", false);
  }

  /** Present if e2d has last started etcd so that it admits only peer certificates from e2d. */
  public Fact restrictedPeerPort() {
    return new NodeMemory(dataDir, List.of()).ofData("peer-port", false);
  }

  /**
   * The last {@code snapshot.file} with its settings. It is ignored on another machine, because a
   * cloned node must not write to the original's backup store.
   */
  public Fact store() {
    return ofData("store", true);
  }

  /**
   * Present if the node's etcd has used TLS. Lists the certificates that the node issues to itself.
   */
  public Fact certificates() {
    return outside("certificates-" + digest(dataDir), false);
  }

  /**
   * Present while the node should have member data. It is ignored on another machine, such as one
   * that was created from an image of this one.
   */
  public Fact data() {
    return outside("data-" + digest(dataDir), true);
  }

  /** The mount points of the data, in the form of fstab. */
  public Fact dataDisks() {
    return outside("disks-" + digest(dataDir), false);
  }

  /** The mount point of a backup store in a local directory, in the form of fstab. */
  public Fact storeDisk(Path store) {
    return ofData("store-disk-" + digest(store), false);
  }

  /**
   * The data directory that a node used at its last start. {@code node} identifies the node by its
   * configuration.
   */
  public Fact lastDataDir(String node) {
    return outside("data-dir-" + digest(node), false);
  }

  /**
   * Copies the facts of the node's previous data directory, unless they were moved with the data.
   */
  public void continueFrom(Path previous) throws IOException {
    NodeMemory before = new NodeMemory(previous, directories);
    for (Function<NodeMemory, Fact> fact :
        List.<Function<NodeMemory, Fact>>of(
            NodeMemory::size,
            NodeMemory::encryption,
            NodeMemory::securedGossip,
            NodeMemory::store,
            NodeMemory::certificates,
            NodeMemory::data)) {
      Optional<String> value = fact.apply(before).recall();
      if (value.isPresent() && fact.apply(this).recall().isEmpty()) {
        fact.apply(this).keep(value.get());
      }
    }
  }

  private Fact ofData(String name, boolean ofMachine) {
    Path inside = dataDir.resolve("e2d").resolve("memory").resolve(name);
    return new Fact(Optional.of(inside), places(name + "-" + digest(dataDir)), ofMachine);
  }

  private Fact outside(String name, boolean ofMachine) {
    return new Fact(Optional.empty(), places(name), ofMachine);
  }

  private List<Path> places(String name) {
    return directories.stream().map(directory -> directory.resolve(name)).toList();
  }

  private static String digest(Object subject) {
    return Integer.toHexString(subject.toString().hashCode());
  }

  /**
   * One thing that the node remembers.
   *
   * @param inside the copy in the data directory
   * @param outside the possible paths of the other copy; the first writable one is used
   * @param ofMachine whether the fact is valid only on the machine that wrote it
   */
  public record Fact(Optional<Path> inside, List<Path> outside, boolean ofMachine) {

    /** Returns the copies that exist and are readable. */
    public List<Path> copies() {
      return Stream.concat(inside.stream(), outside.stream()).filter(Files::isReadable).toList();
    }

    /** Returns the stored value; empty if no copy can be read. */
    public Optional<String> recall() {
      return copies().stream().flatMap(copy -> read(copy).stream()).findFirst();
    }

    private Optional<String> read(Path copy) {
      try {
        String text = Files.readString(copy);
        String header = header();
        return text.startsWith(header)
            ? Optional.of(text.substring(header.length()).stripTrailing())
            : Optional.empty();
      } catch (IOException e) {
        return Optional.empty();
      }
    }

    private String header() throws IOException {
      return ofMachine ? StartConditions.machine() + "\n" : "";
    }

    /**
     * Stores the fact durably. A copy that already has this value is not rewritten, and so keeps
     * its modification time.
     *
     * @throws IOException if no copy can be written
     */
    public void keep(String text) throws IOException {
      List<IOException> failures = new ArrayList<>();
      boolean kept = inside.isPresent() && write(inside.get(), text, failures);
      boolean keptOutside = false;
      for (Path place : outside) {
        if (keptOutside) {
          // Delete any older copy in another directory, so that it cannot outlive the copy that was
          // just written.
          place.toFile().delete();
        } else {
          keptOutside = write(place, text, failures);
        }
      }
      if (!kept && !keptOutside && !failures.isEmpty()) {
        throw failures.get(0);
      }
    }

    private boolean write(Path copy, String text, List<IOException> failures) {
      try {
        if (!read(copy).equals(Optional.of(text.stripTrailing()))) {
          DurableFile.replace(copy, header() + text.stripTrailing() + "\n");
        }
        return true;
      } catch (IOException e) {
        failures.add(e);
        return false;
      }
    }

    /** Deletes all copies durably. */
    public void forget() throws IOException {
      for (Path copy : copies()) {
        Files.deleteIfExists(copy);
        DurableFile.sync(copy.getParent());
      }
    }

    /** The command with which an operator makes the node forget the fact. */
    public String commandToForget() {
      return copies().stream()
          .map(copy -> ShellQuoting.word(copy.toString()))
          .collect(Collectors.joining(" ", "rm ", ""));
    }
  }
}
