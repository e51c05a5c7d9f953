package sh.crit.e2d.core.internal.state;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.Placement;
import sh.crit.e2d.internal.cluster.RecoveryRecord;

/**
 * Keeps {@link NodeState} as a JSON file, which is synced to disk and then replaced by a rename.
 */
public final class FileStateStore implements StateStore {
  /**
   * The file's schema version. Versions differ only in the fields of a ballot (a bootstrap
   * proposal): version 2 added the time, 3 the restore terms, and 4 the Raft index.
   */
  private static final int SCHEMA = 4;

  private final Path file;
  private Optional<NodeState> onDisk = Optional.empty();

  /**
   * @param file the JSON file; its directory is created if missing
   */
  public FileStateStore(Path file) {
    this.file = file;
  }

  /** The file's content. The schema number keeps e2d from misreading a file of a newer version. */
  private record Document(
      int schema,
      String name,
      String stance,
      boolean committed,
      boolean heldData,
      long letGoBy,
      boolean startEmpty,
      List<RecoveryRecord> recoveries,
      InPlaceRestoreRecord rewind,
      List<Ballot> votes,
      String machine,
      String promisedTo,
      List<Placement> placements) {}

  /**
   * Loads the state. Any RuntimeException counts as invalid content, because Gson throws several
   * kinds for content that does not fit a record.
   */
  @Override
  public synchronized NodeState load() throws E2dException {
    try {
      Document document =
          Gsons.PRETTY.fromJson(Files.readString(file, StandardCharsets.UTF_8), Document.class);
      onDisk = Optional.of(checked(document));
      return onDisk.get();
    } catch (NoSuchFileException e) {
      return NodeState.NEW;
    } catch (RuntimeException e) {
      throw unusable("is not valid JSON of this node's state", e);
    } catch (IOException e) {
      throw unusable("cannot be read: " + e.getMessage(), e);
    }
  }

  private NodeState checked(Document document) throws E2dException {
    if (document == null || document.schema() < 1 || document.schema() > SCHEMA) {
      throw unusable("is empty or of another version", null);
    }
    return new NodeState(
        document.name(),
        stance(document.stance()),
        new BootstrapRecord(document.votes(), document.committed()),
        document.heldData(),
        document.letGoBy(),
        document.startEmpty(),
        document.recoveries() == null ? List.of() : document.recoveries(),
        Optional.ofNullable(document.rewind()),
        Objects.requireNonNullElse(document.machine(), ""),
        Objects.requireNonNullElse(document.promisedTo(), ""),
        Objects.requireNonNullElse(document.placements(), List.of()));
  }

  /**
   * Parses the node's administrative state. An unknown value is refused, because it may mean that
   * this node must not take part in the cluster.
   */
  private Stance stance(String word) throws E2dException {
    try {
      return word == null ? Stance.ACTIVE : Stance.valueOf(word);
    } catch (IllegalArgumentException e) {
      throw unusable("has an unknown administrative state, '" + word + "'", e);
    }
  }

  private E2dException unusable(String what, Throwable cause) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "state.load",
        file.toString(),
        file
            + " "
            + what
            + "; it holds this node's promises, so restore the file, or move it aside"
            + " if this node never took part in bootstrapping a cluster",
        cause);
  }

  /**
   * Writes the last state again if the file was deleted.
   *
   * @return whether the file was missing
   * @throws E2dException STORAGE_UNUSABLE if the file cannot be written
   */
  public synchronized boolean restoreIfLost() throws E2dException {
    if (onDisk.isEmpty() || !Files.notExists(file)) {
      return false;
    }
    save(onDisk.get());
    return true;
  }

  @Override
  public synchronized void save(NodeState state) throws E2dException {
    String json =
        Gsons.PRETTY.toJson(
            new Document(
                SCHEMA,
                state.name(),
                state.stance().name(),
                state.bootstrap().committed(),
                state.heldData(),
                state.removedBy(),
                state.startEmpty(),
                state.recoveries(),
                state.inPlaceRestore().orElse(null),
                state.bootstrap().votes(),
                state.machine(),
                state.promisedTo().isEmpty() ? null : state.promisedTo(),
                state.placements().isEmpty() ? null : state.placements()));
    try {
      DurableFile.replace(file, json);
      onDisk = Optional.of(state);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "state.save",
          file.toString(),
          file + " cannot be written: " + e.getMessage() + "; check free space and permissions",
          e);
    }
  }
}
