package sh.crit.e2d.snapshot.internal.codec;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/**
 * Streams the single backup in an archive. The archive may contain other files, such as
 * certificates. They are read and discarded, because the backup is known to be intact only once the
 * whole archive was read.
 */
abstract class Archive extends UnpackedInputStream {
  /** Enough bytes to recognise the type of a file even if it is compressed. */
  private static final int HEAD_BYTES = 160 << 10;

  private static final int MAX_NAMES = 3;

  /** A file that identifies a Velero archive, which holds Kubernetes objects and no database. */
  private static final String VELERO = "metadata/version";

  /** The name of the archive in the backup store, for messages. */
  final String object;

  private final String format;
  private final Predicate<byte[]> isBackup;
  private final List<String> others = new ArrayList<>();
  private String backup;
  private InputStream content;

  /**
   * Creates a reader for an archive.
   *
   * @param format the type of archive, for messages
   * @param isBackup tests whether a file is a backup, given its first bytes
   */
  Archive(String object, String format, Predicate<byte[]> isBackup) {
    this.object = object;
    this.format = format;
    this.isBackup = isBackup;
  }

  /**
   * Moves to the next file. The previous file must have been read to its end.
   *
   * @return the file's name, or empty at the end of a complete archive
   */
  abstract Optional<String> nextFile() throws IOException;

  /** Reads from the current file. Returns -1 at the end of the file, but only if it is complete. */
  abstract int readFile(byte[] bytes, int offset, int length) throws IOException;

  @Override
  protected int next(byte[] bytes, int offset, int length) throws IOException {
    if (backup == null) {
      backup = find().orElseThrow(this::noBackup);
    }
    int done = content.read(bytes, offset, length);
    if (done < 0) {
      Optional<String> second = find();
      if (second.isPresent()) {
        throw unsupported(
            " with several etcd databases, "
                + (backup + " and " + second.get())
                + "; it must hold only one");
      }
    }
    return done;
  }

  /** Moves to the next file that is a backup. */
  private Optional<String> find() throws IOException {
    Optional<String> name = nextFile();
    while (name.isPresent()) {
      InputStream file = new CurrentFile();
      byte[] head = beginning(file, HEAD_BYTES);
      if (isBackup.test(head)) {
        content = new SequenceInputStream(new ByteArrayInputStream(head), file);
        return name;
      }
      file.transferTo(OutputStream.nullOutputStream());
      if (others.size() <= MAX_NAMES || name.get().equals(VELERO)) {
        others.add(name.get());
      }
      name = nextFile();
    }
    return name;
  }

  private UnusableObjectException noBackup() {
    if (others.contains(VELERO)) {
      return unsupported(
          " from Velero, which has Kubernetes objects and no etcd database:"
              + " \"velero restore\" restores them once the cluster runs");
    }
    if (others.isEmpty()) {
      return unsupported(" without files");
    }
    String names = String.join(", ", others.subList(0, Math.min(others.size(), MAX_NAMES)));
    return unsupported(
        " without an etcd database; it has "
            + names.replaceAll("\\p{Cntrl}", "?")
            + (others.size() > MAX_NAMES ? " and more" : "")
            + "; store a snapshot from \"etcdctl snapshot save\"");
  }

  final UnusableObjectException unsupported(String what) {
    return new UnusableObjectException(
        ErrorCode.SNAPSHOT_UNSUPPORTED, object, "is a " + format + " archive" + what);
  }

  private final class CurrentFile extends UnpackedInputStream {
    @Override
    protected int next(byte[] bytes, int offset, int length) throws IOException {
      return readFile(bytes, offset, length);
    }
  }
}
