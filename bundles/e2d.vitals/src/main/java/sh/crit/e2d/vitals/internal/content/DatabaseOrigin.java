package sh.crit.e2d.vitals.internal.content;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Determines from the member's files whether its database may be a copy of a leader's. Such a
 * member has no vote when the members' data is compared.
 *
 * <p>When etcd receives a leader's database, it saves a Raft snapshot and then replaces its
 * database file. Taking its own snapshot does only the former, and a defragmentation only the
 * latter. So a database stays trusted while either the snapshot or the file is unchanged. A member
 * that has no snapshot yet has applied every write itself.
 *
 * <p>The last trusted state of these files is recorded on disk. If that record is lost, partly
 * written or out of date, the member loses its vote until all voters agree again; it never gains a
 * vote that way. Only one thread may update the record, and any thread may query it.
 */
final class DatabaseOrigin {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseOrigin.class);

  /**
   * The extended attribute that identifies the database file. The inode number is not enough,
   * because a later file may reuse it.
   */
  private static final String TAG = "user:e2d.id";

  private static final String UNKNOWN = "?";
  private static final State UNTRUSTED = new State(UNKNOWN, UNKNOWN);
  private static final State UNRECORDED = new State("", "");

  private final NodeFiles files;

  /**
   * Identifies the current database file and Raft snapshot.
   *
   * @param file the inode number and tag, which distinguish the file from one that has replaced it
   * @param snapshot the name of the newest Raft snapshot; empty if there is none
   */
  record State(String file, String snapshot) {
    boolean continues(State earlier) {
      return file.equals(earlier.file)
          || (snapshot.equals(earlier.snapshot) && !snapshot.equals(UNKNOWN));
    }
  }

  DatabaseOrigin(NodeFiles files) {
    this.files = files;
  }

  boolean mayBeCopy() {
    return state().filter(now -> now.continues(recorded())).isEmpty();
  }

  /** Updates the record after snapshots and defragmentations, and returns the current state. */
  Optional<State> follow() {
    addTag();
    Optional<State> now = state();
    now.ifPresent(state -> record(state.continues(recorded()) ? state : UNTRUSTED));
    return now;
  }

  /**
   * Records the database as trusted, unless a leader's database may have replaced it since it had
   * the given state.
   */
  void trust(State compared) {
    follow().filter(now -> now.continues(compared)).ifPresent(this::record);
  }

  /**
   * Returns the current state; empty if the files cannot be read, or if the database is replaced
   * meanwhile.
   */
  private Optional<State> state() {
    try {
      State state = new State(file(), snapshot());
      return state.file().equals(file()) ? Optional.of(state) : Optional.empty();
    } catch (IOException e) {
      LOG.debug("the origin of the database is not known", e);
      return Optional.empty();
    }
  }

  private String snapshot() throws IOException {
    try (Stream<Path> listed = Files.list(files.database().getParent())) {
      List<String> names = listed.map(file -> file.getFileName().toString()).toList();
      String newest =
          names.stream()
              .filter(name -> name.endsWith(".snap"))
              .max(Comparator.naturalOrder())
              .orElse("");
      // A leader's database for TERM-INDEX.snap arrives as INDEX.snap.db. While that file exists,
      // it may still replace the current database, so the snapshot is reported as unknown.
      return names.contains(newest.substring(newest.indexOf('-') + 1) + ".db") ? UNKNOWN : newest;
    }
  }

  private String file() throws IOException {
    return Files.getAttribute(files.database(), "unix:ino") + " " + tag();
  }

  private String tag() {
    try {
      return new String((byte[]) Files.getAttribute(files.database(), TAG), ISO_8859_1);
    } catch (IOException | UnsupportedOperationException e) {
      return "";
    }
  }

  private void addTag() {
    try {
      if (tag().isEmpty()) {
        Files.setAttribute(
            files.database(), TAG, UUID.randomUUID().toString().getBytes(ISO_8859_1));
      }
    } catch (IOException | UnsupportedOperationException e) {
      LOG.trace("the database is known only by its inode", e);
    }
  }

  private State recorded() {
    try {
      List<String> lines = Files.readAllLines(files.trustedDatabase(), ISO_8859_1);
      return lines.size() == 2 ? new State(lines.get(0), lines.get(1)) : UNTRUSTED;
    } catch (IOException e) {
      return UNRECORDED;
    }
  }

  /**
   * Writes the record. It creates no directory, because the member directory may just have been
   * moved aside.
   */
  private void record(State state) {
    try {
      if (!state.equals(recorded())) {
        Path fresh = Path.of(files.trustedDatabase() + ".new");
        Files.deleteIfExists(fresh);
        DurableFile.create(
            fresh, (state.file() + "\n" + state.snapshot() + "\n").getBytes(ISO_8859_1));
        Files.move(fresh, files.trustedDatabase(), StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      LOG.debug("the origin of the database is not recorded", e);
    }
  }
}
