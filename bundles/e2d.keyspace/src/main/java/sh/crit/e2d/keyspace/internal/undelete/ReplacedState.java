package sh.crit.e2d.keyspace.internal.undelete;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.past.KeyState;

/**
 * Reads a file of {@link ReplacedValues} as a state, with the keys in the order of their
 * replacement.
 */
final class ReplacedState implements KeyState {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacedState.class);
  private static final Pattern NAME =
      Pattern.compile(ReplacedValues.PREFIX + "(\\d{1,18})(-\\d{1,9})?");
  private static final int MAX_RECORD_LENGTH = 32 << 20;

  private final Path file;
  private final long revision;
  private final Predicate<Bytes> selected;
  private final RandomAccessFile in;

  ReplacedState(Path directory, String name, Predicate<Bytes> selected) throws E2dException {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches() || !Files.exists(directory.resolve(name))) {
      throw new E2dException(
          ErrorCode.NOT_FOUND,
          Undeletion.OPERATION,
          "",
          directory + " has no such replaced values; they are on the node that has replaced them");
    }
    this.file = directory.resolve(name);
    this.revision = Long.parseLong(parts.group(1));
    this.selected = selected;
    try {
      this.in = new RandomAccessFile(file.toFile(), "r");
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public String source() {
    return file.toString();
  }

  @Override
  public Cursor keys() {
    return new Cursor() {
      private long position;

      @Override
      public Optional<Key> next() throws E2dException {
        try {
          for (Optional<Key> key = keyAt(position); key.isPresent(); key = keyAt(position)) {
            position = key.get().offset() + key.get().size() + Integer.BYTES;
            if (selected.test(key.get().name())) {
              return key;
            }
          }
          return Optional.empty();
        } catch (IOException e) {
          throw Undeletion.failed(e);
        }
      }
    };
  }

  /**
   * Reads the key at a file position; empty at the end. A last record that a crash has truncated is
   * ignored, because its value was never replaced.
   */
  private Optional<Key> keyAt(long position) throws IOException {
    if (position + ReplacedValues.HEAD > in.length()) {
      return Optional.empty();
    }
    ByteBuffer head = ByteBuffer.wrap(read(position, ReplacedValues.HEAD));
    int keySize = head.getInt();
    int valueSize = head.getInt();
    long length = (long) ReplacedValues.HEAD + keySize + valueSize + Integer.BYTES;
    require(keySize > 0 && valueSize >= 0 && length <= MAX_RECORD_LENGTH, position);
    if (position + length > in.length()) {
      return Optional.empty();
    }
    byte[] record = read(position, (int) length);
    require(
        ByteBuffer.wrap(record).getInt(record.length - Integer.BYTES) == ReplacedValues.sum(record),
        position);
    Bytes name = Bytes.of(record, ReplacedValues.HEAD, keySize);
    return Optional.of(
        new Key(
            name,
            position,
            -1,
            head.getLong(),
            position + ReplacedValues.HEAD + keySize,
            valueSize));
  }

  private void require(boolean intact, long position) throws IOException {
    if (!intact) {
      throw new IOException(file + " is damaged after its first " + position + " bytes");
    }
  }

  private byte[] read(long position, int length) throws IOException {
    byte[] bytes = new byte[length];
    in.seek(position);
    in.readFully(bytes);
    return bytes;
  }

  @Override
  public Bytes value(Key key) throws E2dException {
    try {
      return Bytes.of(read(key.offset(), key.size()));
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }

  @Override
  public void close() {
    try {
      in.close();
    } catch (IOException e) {
      LOG.debug("cannot close {}", file, e);
    }
  }
}
