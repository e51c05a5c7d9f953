package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.DurableFile;

/** Replaces a member's database with a rewritten copy. */
public final class DatabaseCopy {
  private DatabaseCopy() {}

  /**
   * Replaces the database with the copy. The replacement is atomic even if the power fails. No etcd
   * may have the database open.
   *
   * @param copy the rewritten database, which must be on the same file system
   * @throws IOException on an I/O error, or if the copy differs in its applied Raft index, term,
   *     revision or membership
   */
  public static void replace(Path database, Path copy) throws IOException {
    try {
      if (!DatabaseReader.read(copy).equals(DatabaseReader.read(database))) {
        throw new IOException("the new file differs from the database");
      }
    } catch (CorruptDataException e) {
      throw new IOException(e.getMessage(), e);
    }
    DurableFile.sync(copy);
    Files.move(copy, database, StandardCopyOption.ATOMIC_MOVE);
    DurableFile.sync(database.getParent());
  }
}
