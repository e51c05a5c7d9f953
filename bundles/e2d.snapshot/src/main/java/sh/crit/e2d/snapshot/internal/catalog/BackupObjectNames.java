package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * The names of the objects in a backup store. The newest backup is also copied to a fixed name, the
 * published name. All other names begin with that name, so that several clusters can share a
 * folder.
 *
 * @param newest the published name
 */
public record BackupObjectNames(String newest) {
  /** The user-facing ID of a backup that a tool other than e2d stored at the published name. */
  public static final String FOREIGN_ID = "newest";

  private static final String UNREAD = ".unread";
  private static final int CONTENT_DIGITS = 16;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final String DAY = "\\d{4}(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\\d|3[01])";
  private static final String ID =
      DAY + "T(?:[01]\\d|2[0-3])(?:[0-5]\\d){2}Z-[0-8]?\\d{1,18}-[0-9a-f]{8}";
  private static final Pattern SIDECAR = Pattern.compile("(" + ID + ")\\.json");
  private static final Pattern USERS = Pattern.compile("(" + ID + ")\\.users");
  private static final Pattern OBJECT =
      Pattern.compile("(" + ID + ")\\.db(\\.enc)?(\\.gz|\\.zst)?");
  private static final Pattern CHUNK = Pattern.compile("([^/]+)/(\\d{8})-([0-8]\\d{18})\\.delta");
  private static final Pattern MERGED =
      Pattern.compile("([^/]+)/(\\d{8})-([0-8]\\d{18})-(\\d{8})\\.merged");

  /** Returns a unique backup id. Sorting ids as text orders them by time. */
  public static String id(Instant time, long revision, int chance) {
    return TIME.format(time) + "-" + revision + "-" + String.format("%08x", chance);
  }

  /**
   * Returns the ID of another tool's backup. The ID is derived from the content, because nodes that
   * agree on an ID must not restore different objects.
   */
  public static String foreignId(String sha256) {
    return FOREIGN_ID + "-" + sha256.substring(0, CONTENT_DIGITS);
  }

  /** Whether this is the ID of another tool's backup. */
  public static boolean isForeign(String id) {
    return id.equals(FOREIGN_ID) || id.startsWith(FOREIGN_ID + "-");
  }

  static Instant time(String id) {
    return TIME.parse(id.substring(0, id.indexOf('-')), Instant::from);
  }

  static long revision(String id) {
    return Long.parseLong(id.substring(id.indexOf('-') + 1, id.lastIndexOf('-')));
  }

  static Compression compression(String object) {
    if (object.endsWith(".gz")) {
      return Compression.GZIP;
    }
    return object.endsWith(".zst") ? Compression.ZSTD : Compression.NONE;
  }

  static Optional<SealFormat> seal(String object) {
    return object.contains(".db.enc") ? Optional.of(SealFormat.SEALED) : Optional.empty();
  }

  /** The folder of the backups, ending in a slash. */
  public String folder() {
    return newest + ".history/";
  }

  public String sidecar(String id) {
    return folder() + id + ".json";
  }

  /** The name of a backup's {@link UsersNote}, which records a later change of etcd's users. */
  String usersNote(String id) {
    return folder() + id + ".users";
  }

  Optional<String> idOfUsersNote(String name) {
    return match(folder(), USERS, name).map(m -> m.group(1));
  }

  /** Returns all possible names of a backup's data object, by encryption and compression. */
  List<String> objects(String id) {
    return Stream.of("", ".enc")
        .flatMap(seal -> Stream.of("", ".gz", ".zst").map(packing -> ".db" + seal + packing))
        .map(suffix -> folder() + id + suffix)
        .toList();
  }

  /**
   * The name under which an unreadable object at the published name is preserved. e2d never deletes
   * this copy.
   */
  public String unread(StoredObject object) {
    return folder() + foreignEntryId(object) + UNREAD;
  }

  /**
   * Returns the ID under which another tool's backup is added to the folder of the backups. A retry
   * gets the same ID.
   */
  public static String foreignEntryId(StoredObject object) {
    return id(object.modified(), 0, object.version().hashCode());
  }

  /** Whether this is the name of an object that was preserved because it could not be read. */
  public boolean isKept(String name) {
    return name.startsWith(folder()) && (name.endsWith(UNREAD) || name.endsWith(".damaged"));
  }

  /**
   * Whether the object is meaningless in a copy of the store, because it only describes running
   * processes, or refers to object versions in this store.
   */
  public boolean isTransient(String name) {
    return name.equals(pointer())
        || name.startsWith(folder() + "hold.")
        || name.startsWith(folder() + "recorder-");
  }

  /**
   * The name of the object that marks a store as the destination of an unfinished rescue, which
   * copies another store. Because of the name's suffix, the store does not count as empty.
   */
  public String rescueMarker() {
    return folder() + "incomplete-rescue" + UNREAD;
  }

  /** The folder of the saved Kubernetes control plane files, ending in a slash. */
  public String files() {
    return newest + ".files/";
  }

  /** The name of the object that records which backup was copied to the published name. */
  public String pointer() {
    return folder() + "newest.json";
  }

  /** The name of the object that holds the durations measured by the last restore test. */
  public String pace() {
    return folder() + "pace.json";
  }

  /** Returns the backup's id if the name is that of a sidecar, the JSON that describes a backup. */
  public Optional<String> idOfSidecar(String name) {
    return match(folder(), SIDECAR, name).map(m -> m.group(1));
  }

  /** Returns the backup's id if the name is that of a backup's data object. */
  public Optional<String> idOfObject(String name) {
    return match(folder(), OBJECT, name).map(m -> m.group(1));
  }

  /**
   * The position of a chunk (one incremental backup) in the chain of chunks after a full backup. A
   * chunk's name is derived from the previous end of the chain, so only one of two concurrent
   * writers can extend the chain.
   *
   * @param last if several chunks were merged into this one, the number of the last of them;
   *     otherwise the same as {@code number}
   */
  public record Place(String base, long number, long from, long last) {

    public boolean isMerged() {
      return last > number;
    }

    /** Whether this chunk covers the other chunk of the same chain, and more. */
    public boolean contains(Place other) {
      return number <= other.number
          && other.last <= last
          && last - number > other.last - other.number;
    }
  }

  /**
   * The folder of all incremental backups, ending in a slash. It is outside the folder of the full
   * backups, because every listing of that folder would otherwise return thousands of chunks.
   */
  public String changes() {
    return newest + ".deltas/";
  }

  public String changes(String base) {
    return changes() + base + "/";
  }

  public String chunk(Place place) {
    return changes(place.base())
        + String.format("%08d-%019d", place.number(), place.from())
        + (place.isMerged() ? String.format("-%08d.merged", place.last()) : ".delta");
  }

  /** Parses the name of a chunk. Returns empty for the name of any other object. */
  public Optional<Place> place(String name) {
    return match(changes(), CHUNK, name)
        .map(m -> place(m, m.group(2)))
        .or(() ->
            match(changes(), MERGED, name).map(m -> place(m, m.group(4))).filter(Place::isMerged));
  }

  private static Place place(Matcher name, String last) {
    return new Place(
        name.group(1),
        Long.parseLong(name.group(2)),
        Long.parseLong(name.group(3)),
        Long.parseLong(last));
  }

  private static Optional<Matcher> match(String folder, Pattern pattern, String name) {
    return name.startsWith(folder)
        ? Optional.of(pattern.matcher(name.substring(folder.length()))).filter(Matcher::matches)
        : Optional.empty();
  }
}
