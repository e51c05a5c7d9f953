package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.files.Sha256;
import sh.crit.e2d.snapshot.internal.codec.FirstPage;
import sh.crit.e2d.spi.crypto.UnusableObjectException;

/**
 * Passes a database on, and checks its first page, its size, and the hash that etcd appends. It
 * delays as many bytes as that hash has, since only the end shows whether there is one.
 */
final class DatabaseStream {
  /** The size of etcd's pages is a multiple of this on every system. */
  private static final int PAGE_UNIT = 512;

  private static final int BUFFER_BYTES = 64 << 10;

  private final Rules rules;
  private final OutputStream to;
  private final MessageDigest digest;
  private final FirstPage firstPage = new FirstPage();
  private final byte[] held = new byte[DbDigest.HASH_BYTES];
  private int holding;
  private long passed;
  private byte[] passedOn = new byte[0];

  /**
   * The expected properties of a database.
   *
   * @param name for messages
   * @param noDatabase the failure if it does not begin like a database
   * @param databaseBytes its size without the hash, if known
   * @param hashDemanded whether etcd's hash is required
   * @param keepsHash whether the hash is passed on
   */
  record Rules(
      String name,
      UnusableObjectException noDatabase,
      OptionalLong databaseBytes,
      boolean hashDemanded,
      boolean keepsHash) {}

  /**
   * @param digest a new SHA-256
   */
  DatabaseStream(Rules rules, MessageDigest digest, OutputStream to) {
    this.rules = rules;
    this.digest = digest;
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
   * Copies everything.
   *
   * @param in counts the bytes from the source, for the listener
   * @param out counts the bytes to the sink
   */
  void copy(InputStream from, ByteListener watch, CountedInput in, CountedOutput out)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int read = read(from, buffer); read >= 0; read = read(from, buffer)) {
      if (!watch.moved(in.count(), out.count())) {
        throw new UnusableObjectException(
            ErrorCode.CANCELLED, rules.name, "was cancelled after " + in.count() + " bytes");
      }
      write(buffer, 0, read);
    }
  }

  private int read(InputStream from, byte[] buffer) throws IOException {
    try {
      return from.read(buffer);
    } catch (UnusableObjectException e) {
      // The beginning of a database proves that the key was right, so later failures mean damage.
      if (e.error().code() == ErrorCode.WRONG_KEY && passed >= FirstPage.BYTES) {
        throw damaged("is damaged: its authentication code does not match its content");
      }
      throw e;
    }
  }

  private void write(byte[] bytes, int offset, int length) throws IOException {
    int ready = holding + length - DbDigest.HASH_BYTES;
    if (ready <= 0) {
      hold(bytes, offset, length);
      return;
    }
    int old = Math.min(holding, ready);
    pass(held, 0, old);
    System.arraycopy(held, old, held, 0, holding - old);
    holding -= old;
    int fresh = ready - old;
    pass(bytes, offset, fresh);
    hold(bytes, offset + fresh, length - fresh);
  }

  /** Checks the end; returns what was passed on. */
  DbDigest end() throws IOException {
    long total = passed + holding;
    if (total < FirstPage.BYTES) {
      throw rules.noDatabase;
    }
    boolean hashed = hasHash(total);
    if (!hashed) {
      pass(held, 0, holding);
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
    MessageDigest goingOn = Sha256.copy(digest);
    byte[] sum = digest.digest();
    if (hashed && !MessageDigest.isEqual(sum, held)) {
      throw damaged("is damaged: etcd's own hash does not match the database");
    }
    if (hashed && rules.keepsHash) {
      to.write(held, 0, holding);
      goingOn.update(held, 0, holding);
    }
    passedOn = goingOn.digest();
    return new DbDigest(passed, Sha256.hex(sum), hashed);
  }

  /**
   * Returns the SHA-256 of everything that was passed on, after the end, so that the stored object
   * need not be hashed again.
   */
  String passedOn() {
    return Sha256.hex(passedOn);
  }

  private void hold(byte[] bytes, int offset, int length) {
    System.arraycopy(bytes, offset, held, holding, length);
    holding += length;
  }

  private void pass(byte[] bytes, int offset, int length) throws IOException {
    if (firstPage.add(bytes, offset, length) && !firstPage.isDatabase()) {
      throw rules.noDatabase;
    }
    passed += length;
    if (passed > rules.databaseBytes.orElse(passed)) {
      throw otherSize("more");
    }
    digest.update(bytes, offset, length);
    to.write(bytes, offset, length);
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
