package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.snapshot.internal.codec.FirstPage;

/**
 * Copies an etcd database from a stream, and checks its first page, its size, and the hash that
 * etcd appends to a snapshot. The last 32 bytes read are always held back, because only the end of
 * the stream shows whether they are that hash.
 */
final class DatabaseStream {
  /** The size of etcd's pages is a multiple of this on every system. */
  private static final int PAGE_UNIT = 512;

  private static final int BUFFER_BYTES = 64 << 10;

  private final Rules rules;
  private final OutputStream to;
  private final BackgroundDigest digest;
  private final FirstPage firstPage = new FirstPage();

  /** The buffer begins with the bytes that are held back. */
  private final byte[] buffer = new byte[DbDigest.HASH_BYTES + BUFFER_BYTES];

  private int holding;
  private long passed;

  /**
   * The expected properties of a database.
   *
   * @param name identifies the database in messages
   * @param noDatabase the exception to throw if the stream does not begin like a database
   * @param databaseBytes the size of the database without the hash, if known
   * @param hashDemanded whether etcd's hash is required
   * @param keepsHash whether the hash is copied to the output
   */
  record Rules(
      String name,
      UnusableObjectException noDatabase,
      OptionalLong databaseBytes,
      boolean hashDemanded,
      boolean keepsHash) {}

  /**
   * @param digest a new, unused SHA-256 digest
   */
  DatabaseStream(Rules rules, MessageDigest digest, OutputStream to) {
    this.rules = rules;
    this.digest = new BackgroundDigest(digest);
    this.to = to;
  }

  /** Returns the size of the database in a snapshot, which may end with etcd's hash. */
  static long withoutHash(long snapshotBytes) {
    return hasHash(snapshotBytes) ? snapshotBytes - DbDigest.HASH_BYTES : snapshotBytes;
  }

  private static boolean hasHash(long snapshotBytes) {
    return snapshotBytes % PAGE_UNIT == DbDigest.HASH_BYTES;
  }

  /**
   * Copies the stream, except for the last bytes, which {@code end()} handles.
   *
   * @param in counts the bytes read from the source, for the listener
   * @param out counts the bytes written to the sink, for the listener
   */
  void copy(InputStream from, ByteListener watch, CountedInput in, CountedOutput out)
      throws IOException {
    for (int read = read(from); read >= 0; read = read(from)) {
      if (!watch.moved(in.count(), out.count())) {
        throw new UnusableObjectException(
            ErrorCode.CANCELLED, rules.name, "was cancelled after " + in.count() + " bytes");
      }
      int ready = Math.max(0, holding + read - DbDigest.HASH_BYTES);
      pass(ready);
      holding += read - ready;
      System.arraycopy(buffer, ready, buffer, 0, holding);
    }
  }

  private int read(InputStream from) throws IOException {
    try {
      return from.read(buffer, holding, BUFFER_BYTES);
    } catch (UnusableObjectException e) {
      // A valid first page has been decrypted, so the encryption key is right and the backup must
      // be damaged.
      if (e.error().code() == ErrorCode.WRONG_KEY && passed >= FirstPage.BYTES) {
        throw damaged("is damaged: its authentication code does not match its content");
      }
      throw e;
    }
  }

  /** Checks the end of the stream, and returns the digest of the copied database. */
  DbDigest end() throws IOException {
    long total = passed + holding;
    if (total < FirstPage.BYTES) {
      throw rules.noDatabase;
    }
    boolean hashed = hasHash(total);
    if (!hashed) {
      pass(holding);
    }
    if (!firstPage.isDatabase()) {
      throw rules.noDatabase;
    }
    if (!hashed && total % PAGE_UNIT != 0) {
      throw damaged("is truncated: " + total + " bytes are not a whole number of database pages");
    }
    if (!hashed && rules.hashDemanded) {
      throw damaged("is truncated: etcd's own hash is missing at its end");
    }
    if (!hashed && firstPage.isLongerThan(total)) {
      throw damaged("is truncated: its database has more than " + total + " bytes");
    }
    if (passed != rules.databaseBytes.orElse(passed)) {
      throw otherSize("only " + passed);
    }
    String sum = digest.hex();
    if (hashed && !sum.equals(HexFormat.of().formatHex(buffer, 0, holding))) {
      throw damaged("is damaged: etcd's own hash does not match the database");
    }
    if (hashed && rules.keepsHash) {
      to.write(buffer, 0, holding);
      digest.write(buffer, 0, holding);
    }
    return new DbDigest(passed, sum, hashed);
  }

  /**
   * Returns the SHA-256 of all copied bytes, so that the stored object need not be hashed again.
   * Call this after the end of the stream.
   */
  String passedOn() throws IOException {
    return digest.hex();
  }

  private void pass(int length) throws IOException {
    if (firstPage.add(buffer, 0, length) && !firstPage.isDatabase()) {
      throw rules.noDatabase;
    }
    passed += length;
    if (passed > rules.databaseBytes.orElse(passed)) {
      throw otherSize("more");
    }
    digest.write(buffer, 0, length);
    to.write(buffer, 0, length);
  }

  private UnusableObjectException otherSize(String what) {
    return damaged(
        "is damaged: its database should have %s bytes and has %s"
            .formatted(rules.databaseBytes.orElseThrow(), what));
  }

  private UnusableObjectException damaged(String what) {
    return new UnusableObjectException(ErrorCode.SNAPSHOT_DAMAGED, rules.name, what);
  }
}
