package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.BackupKey;
import sh.crit.e2d.internal.crypto.OpenedInputStream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.snapshot.internal.codec.Codecs;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;

/**
 * Unpacks and decrypts a stored backup into an etcd database. The format is recognised by magic
 * numbers, never by the object's name.
 *
 * <p>Thread-safe.
 */
public record Restore(SnapshotCipher cipher) {
  private static final String OPERATION = "snapshot.read";

  /** The suffix of the message about a backup that is damaged, truncated or empty. */
  public static final String REMEDY =
      "; store it again, or replace it from a running cluster: e2d snapshot";

  /** How many leading bytes are inspected, enough to also recognise files that are not backups. */
  private static final int HEAD_BYTES = 512;

  /**
   * A backup to read.
   *
   * @param object the backup's name in messages, such as its URL
   * @param keys needed only for encrypted backups
   * @param databaseBytes the expected size of the database without etcd's hash, if known
   * @param stored the expected size and hash of the stored object, if known
   * @param quick whether to skip hashing the stored object and report its expected hash, as a
   *     restore does. The caller must then verify the hash of the database instead
   */
  public record Request(
      String object,
      KeyRing keys,
      OptionalLong databaseBytes,
      Optional<Stored> stored,
      boolean quick) {
    public static Request of(String object, KeyRing keys) {
      return new Request(object, keys, OptionalLong.empty(), Optional.empty(), false);
    }
  }

  /**
   * Reads a backup. <b>The caller may use the output only after this method has returned</b>,
   * because the checksums of most formats come last. The sink should therefore be a temporary file,
   * or discard everything if the backup is only being checked.
   *
   * @param stored the stored object, which is read to its end and may be closed
   * @param sink receives the database, with etcd's hash if there is one. It is written by several
   *     threads, one at a time, and is flushed but never closed
   * @throws E2dException SNAPSHOT_DAMAGED, SNAPSHOT_UNSUPPORTED, WRONG_KEY, CANCELLED,
   *     BAD_CONFIGURATION if a key is needed but missing, STORAGE_UNUSABLE if the store or the sink
   *     fails
   */
  public Report run(Request request, InputStream stored, OutputStream sink, ByteListener watch)
      throws E2dException {
    try (BackgroundOutput out = new BackgroundOutput(sink)) {
      return read(request, stored, out, watch);
    } catch (IOException e) {
      throw withRemedy(Failures.of(OPERATION, request.object(), e));
    } catch (E2dException e) {
      throw withRemedy(e);
    }
  }

  private static E2dException withRemedy(E2dException e) {
    return e.code() == ErrorCode.SNAPSHOT_DAMAGED
        ? new E2dException(e.code(), OPERATION, e.subject(), e.getMessage() + REMEDY, e)
        : e;
  }

  private Report read(Request request, InputStream object, OutputStream sink, ByteListener watch)
      throws IOException, E2dException {
    String name = request.object();
    CountedInput in = new CountedInput(object, name);
    BackgroundDigest hash = new BackgroundDigest(cipher.sha256());
    in.copyTo(hash);
    CountedOutput out = new CountedOutput(sink, "the unpacked content of " + name);
    BufferedInputStream packed = new BufferedInputStream(in);
    byte[] first = Codecs.peek(packed, HEAD_BYTES);
    if (first.length == 0) {
      throw UnusableObjectException.damaged(name, "is empty");
    }
    boolean bare = Codecs.isDatabase(first);
    Optional<String> known =
        request.stored().filter(any -> request.quick() && !bare).map(Stored::sha256);
    in.copyTo(bare || known.isPresent() ? OutputStream.nullOutputStream() : hash);
    try (InputStream unpacked = Codecs.unpack(name, packed)) {
      BufferedInputStream sealed = new BufferedInputStream(unpacked);
      byte[] head = Codecs.peek(sealed, HEAD_BYTES);
      Optional<SealFormat> seal = SealFormat.of(head);
      DatabaseStream database =
          new DatabaseStream(rules(request, seal, head), cipher.sha256(), out);
      Content content = open(request, seal, sealed, Compression.of(first));
      try (InputStream plain = content.stream()) {
        database.copy(plain, watch, in, out);
      }
      DbDigest found = database.end();
      String sha256 = bare ? database.passedOn() : hash.hex();
      Stored counted = new Stored(in.count(), known.orElse(sha256));
      requireSame(request, counted);
      out.flush();
      watch.moved(in.count(), out.count());
      return new Report(
          found, counted, content.compression(), seal, content.sealVersion(), content.keyId());
    }
  }

  /** The database stream of an object, with the format details for the {@link Report}. */
  private record Content(
      InputStream stream, Compression compression, int sealVersion, Optional<String> keyId) {}

  private Content open(
      Request request, Optional<SealFormat> seal, InputStream in, Compression outer)
      throws IOException, E2dException {
    if (seal.isEmpty()) {
      return new Content(in, outer, 0, Optional.empty());
    }
    String name = request.object();
    OpenedInputStream opened = request.keys().open(seal.get(), name, in);
    Optional<String> keyId = Optional.of(opened.keyId());
    if (!opened.isPadded()) {
      return new Content(opened, outer, 0, keyId);
    }
    BufferedInputStream packed = new BufferedInputStream(opened);
    Compression inner = Compression.of(Codecs.peek(packed, Compression.HEAD_BYTES));
    return new Content(Codecs.unpack(name, packed), inner, SealFormat.PADDED_VERSION, keyId);
  }

  private DatabaseStream.Rules rules(Request request, Optional<SealFormat> seal, byte[] head)
      throws E2dException {
    UnusableObjectException noDatabase =
        seal.filter(SealFormat.E2D::equals).isPresent()
            ? new UnusableObjectException(
                ErrorCode.WRONG_KEY,
                request.object(),
                ("does not decrypt to an etcd database: it was encrypted with a key other than caKey, the key %s, or is damaged;"
                        + " set caKey to the CA key of the cluster that wrote it, or move the object away if it is damaged")
                    .formatted(String.join("", request.keys().ids(SealFormat.E2D))))
            : new UnusableObjectException(
                ErrorCode.SNAPSHOT_UNSUPPORTED,
                request.object(),
                "is not a backup: " + ForeignFile.describe(head));
    return new DatabaseStream.Rules(
        request.object(), noDatabase, request.databaseBytes(), false, true);
  }

  private static void requireSame(Request request, Stored found) throws IOException {
    Stored expected = request.stored().orElse(found);
    if (!expected.equals(found)) {
      throw UnusableObjectException.damaged(
          request.object(),
          "was altered: it has %s bytes with SHA-256 %s instead of %s with %s"
              .formatted(found.bytes(), found.sha256(), expected.bytes(), expected.sha256()));
    }
  }

  /**
   * Rewords an error about the encryption key so that it refers to --key, for commands that run
   * without a node. The usual advice mentions the cluster's CA, which a Kubernetes administrator
   * would take to mean a different CA.
   */
  public static E2dException askingForKeyFlag(E2dException e) {
    String remedy =
        "; set --key to the file that snapshot.keyFile or tls.caKey specified when the backup was taken";
    return e.getMessage().contains(BackupKey.REMEDY)
        ? Failures.reworded(e, e.getMessage().replace(BackupKey.REMEDY, remedy))
        : e;
  }
}
