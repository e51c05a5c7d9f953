package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;

/** Reads the metadata that e2d needs from an etcd database file of any size. */
public final class DatabaseReader {
  /**
   * The size of a revision as a bbolt key: 8 bytes of main revision, an underscore, and 8 bytes of
   * sub-revision. The key of a deletion has an additional 't'.
   */
  public static final int REVISION_BYTES = 17;

  private final Path path;

  public DatabaseReader(Path path) {
    this.path = path;
  }

  /**
   * Reads a database.
   *
   * @param path the database; an empty file is one that etcd has yet to initialise
   * @throws CorruptDataException if etcd could not use it
   * @throws IOException if it cannot be read
   */
  public static DatabaseMetadata read(Path path) throws IOException, CorruptDataException {
    if (Files.size(path) == 0) {
      return DatabaseMetadata.EMPTY;
    }
    try (BoltFile file = BoltFile.open(path)) {
      return new DatabaseReader(path).read(file.root());
    }
  }

  public DatabaseMetadata read(BoltBucket root) throws IOException, CorruptDataException {
    Optional<BoltBucket> meta = root.bucket("meta");
    return new DatabaseMetadata(
        number(meta, "consistent_index"),
        number(meta, "term"),
        revision(root, meta),
        members(root, confState(meta)),
        removed(root));
  }

  long number(Optional<BoltBucket> meta, String key) throws IOException, CorruptDataException {
    Optional<byte[]> value = meta.isEmpty() ? Optional.empty() : meta.get().get(key);
    if (value.isEmpty()) {
      return 0;
    }
    if (value.get().length != Long.BYTES) {
      throw new CorruptDataException(path, "meta/" + key + " is not a number of 8 bytes");
    }
    return ByteBuffer.wrap(value.get()).getLong();
  }

  /**
   * Returns the current revision: that of the newest record, or the compaction revision if that is
   * higher. A compaction can remove the newest record, and etcd then continues from the compaction
   * revision.
   */
  public long revision(BoltBucket root, Optional<BoltBucket> meta)
      throws IOException, CorruptDataException {
    Optional<BoltBucket> keys = root.bucket("key");
    if (keys.isEmpty()) {
      return 0;
    }
    long revision =
        Math.max(DatabaseMetadata.FIRST_REVISION, revision(keys.get().lastKey(), "key"));
    if (meta.isPresent()) {
      for (String key : List.of("scheduledCompactRev", "finishedCompactRev")) {
        revision = Math.max(revision, revision(meta.get().get(key), "meta/" + key));
      }
    }
    return revision;
  }

  long revision(Optional<byte[]> raw, String where) throws CorruptDataException {
    if (raw.isEmpty()) {
      return 0;
    }
    byte[] bytes = raw.get();
    if (bytes.length < REVISION_BYTES || bytes[Long.BYTES] != '_') {
      throw new CorruptDataException(path, where + " holds a key that is not a revision");
    }
    return ByteBuffer.wrap(bytes).getLong();
  }

  private List<Member> members(BoltBucket root, ConfState votes)
      throws IOException, CorruptDataException {
    List<Member> members = new ArrayList<>();
    Optional<BoltBucket> bucket = root.bucket("members");
    if (bucket.isPresent()) {
      bucket
          .get()
          .forEach((key, value) -> {
            Member member =
                MemberJson.parse(value)
                    .map(MemberJson::member)
                    .orElseThrow(() -> new CorruptDataException(path, "unreadable member"));
            members.add(votes.correct(member));
          });
    }
    return members;
  }

  private ConfState confState(Optional<BoltBucket> meta) throws IOException, CorruptDataException {
    Optional<byte[]> text = meta.isEmpty() ? Optional.empty() : meta.get().get("confState");
    return text.isEmpty()
        ? ConfState.NONE
        : ConfState.parse(text.get())
            .orElseThrow(() -> new CorruptDataException(path, "meta/confState is unreadable"));
  }

  private Set<Long> removed(BoltBucket root) throws IOException, CorruptDataException {
    Set<Long> removed = new HashSet<>();
    Optional<BoltBucket> bucket = root.bucket("members_removed");
    if (bucket.isPresent()) {
      bucket.get().forEach((key, value) -> removed.add(id(key)));
    }
    return removed;
  }

  private long id(byte[] key) throws CorruptDataException {
    String text = new String(key, StandardCharsets.UTF_8);
    try {
      return HexId.parse(text);
    } catch (NumberFormatException e) {
      throw new CorruptDataException(path, "a removed member has no ID: '" + text + "'");
    }
  }
}
