package sh.crit.e2d.etcd.restore.internal.writer;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.BoltEditor;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageBuilder;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Reads and edits the users of a database that no process has open. The format is {@code User{1:
 * name, 2: hash, 3: roles}}.
 */
public final class UserRecords {
  private static final String USERS = "authUsers";
  private static final int NAME = 1;
  private static final int HASH = 2;
  private static final int ROLES = 3;
  private static final int OPTIONS = 4;

  private UserRecords() {}

  public static Optional<byte[]> get(Path database, String name)
      throws IOException, CorruptDataException {
    return value(database, USERS, name);
  }

  /**
   * Creates or updates a user from an encoded User message, if authentication is enabled. The user
   * gets the message's password hash and the role root, and keeps any other roles.
   */
  public static void admit(Path database, Bytes user) throws IOException, CorruptDataException {
    if (value(database, "auth", "authEnabled")
        .filter(flag -> Arrays.equals(flag, new byte[] {1}))
        .isEmpty()) {
      return;
    }
    try {
      MessageFields wanted = new MessageFields(user.toArray());
      Set<ByteString> roles = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
      roles.add(ByteString.copyFromUtf8("root"));
      roles.addAll(
          new MessageFields(get(database, wanted.text(NAME)).orElse(new byte[0])).repeated(ROLES));
      MessageBuilder merged =
          new MessageBuilder().bytes(NAME, wanted.bytes(NAME)).bytes(HASH, wanted.bytes(HASH));
      for (ByteString role : roles) {
        merged.bytes(ROLES, role.toByteArray());
      }
      BoltEditor.put(
          database, USERS, wanted.bytes(NAME), merged.bytes(OPTIONS, new byte[0]).build());
    } catch (MalformedMessageException e) {
      throw new CorruptDataException(database, "has an unreadable user: " + e.getMessage());
    }
  }

  private static Optional<byte[]> value(Path database, String bucket, String key)
      throws IOException, CorruptDataException {
    try (BoltFile file = BoltFile.open(database)) {
      Optional<BoltBucket> found = file.root().bucket(bucket);
      return found.isEmpty() ? Optional.empty() : found.get().get(key);
    }
  }
}
