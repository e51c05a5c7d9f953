package sh.crit.e2d.etcd.restore.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.etcd.client.EtcdContent;

/**
 * Streams a database file in etcd's snapshot format: its content, followed by its SHA-256. If etcd
 * writes to the file meanwhile, reading fails before the hash.
 */
final class FileSnapshot extends InputStream implements EtcdContent.Snapshot {
  private static final Logger LOGGER = LoggerFactory.getLogger(FileSnapshot.class);

  private final MessageDigest digest = Sha256.begin();
  private final Path path;
  private final BoltFile file;
  private long offset;
  private Optional<InputStream> hash = Optional.empty();

  FileSnapshot(Path path) throws IOException, CorruptDataException {
    this.path = path;
    this.file = BoltFile.open(path);
  }

  @Override
  public InputStream stream() {
    return this;
  }

  @Override
  public OptionalLong bytes() {
    return OptionalLong.of(file.usedBytes() + digest.getDigestLength());
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] to, int at, int wanted) throws IOException {
    try {
      if (offset == file.usedBytes()) {
        return hash().read(to, at, wanted);
      }
      int length = (int) Math.min(wanted, file.usedBytes() - offset);
      file.copy(offset, length, to, at);
      digest.update(to, at, length);
      offset += length;
      return length;
    } catch (CorruptDataException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private InputStream hash() throws IOException, CorruptDataException {
    if (hash.isEmpty()) {
      if (!file.isUnchanged()) {
        throw new IOException("etcd has written to " + path + " while it was copied");
      }
      hash = Optional.of(new ByteArrayInputStream(digest.digest()));
    }
    return hash.get();
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      LOGGER.debug("{} was read, but cannot be closed", path, e);
    }
  }

  @Override
  public boolean memberAnswers(Duration time) {
    return false;
  }
}
