package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.BackupKey;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.snapshot.internal.codec.Codecs;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;

/**
 * Verifies, compresses, encrypts and hashes etcd's snapshot stream in one pass, to produce the
 * object for the backup store. This needs a few megabytes of memory.
 *
 * <p>Thread-safe.
 */
public record BackupEncoder(SnapshotCipher cipher, int cores) {
  private static final String OPERATION = "snapshot.write";

  /**
   * A backup to make.
   *
   * @param object the backup's name in messages, such as its URL
   * @param keys used only if the backup is encrypted
   * @param sourceBytes the size of the snapshot, including the hash that etcd appends, if known;
   *     the encrypted format of e2d's Go version needs this size
   */
  public record Request(String object, BackupFormat form, KeyRing keys, OptionalLong sourceBytes) {
    public Request {
      if (form.encrypted() && !keys.canEncrypt()) {
        throw new IllegalArgumentException("encryption needs a key");
      }
      if (form.encrypted() && form.family() == BackupFormat.Family.E2D && sourceBytes.isEmpty()) {
        throw new IllegalArgumentException("this format needs the size in advance");
      }
    }
  }

  /**
   * Writes a backup. After a failure the sink has an incomplete object, which must be deleted.
   *
   * @param source a snapshot from etcd; read to its end, never closed
   * @param sink receives the object; flushed, never closed
   * @throws E2dException SNAPSHOT_DAMAGED or SNAPSHOT_UNSUPPORTED if the source is not a valid
   *     snapshot, CANCELLED, STORAGE_UNUSABLE if the source or the sink fails, or an error of
   *     {@link SnapshotCipher} about the key
   */
  public Report run(Request request, InputStream source, OutputStream sink, ByteListener watch)
      throws E2dException {
    String object = request.object();
    BackupFormat form = request.form();
    Optional<BackupKey> key =
        form.encrypted() ? Optional.of(request.keys().current(object)) : Optional.empty();
    CountedInput in = new CountedInput(source, "the snapshot for " + object);
    BackgroundDigest hash = new BackgroundDigest(cipher.sha256());
    CountedOutput out =
        form.bare() ? new CountedOutput(sink, object) : new CountedOutput(sink, object, hash);
    try (FinishingOutputStream packed = Codecs.pack(form.outerPacking(), object, out, cores);
        FinishingOutputStream sealed = seal(request, key, packed);
        FinishingOutputStream plain = Codecs.pack(form.innerPacking(), object, sealed, cores)) {
      DatabaseStream database = new DatabaseStream(rules(request), cipher.sha256(), plain);
      database.copy(in, watch, in, out);
      // Verify the database before any trailer is written, because unverified data must not look
      // complete.
      DbDigest proven = database.end();
      plain.finish();
      sealed.finish();
      packed.finish();
      watch.moved(in.count(), out.count());
      return new Report(
          proven,
          new Stored(out.count(), form.bare() ? database.passedOn() : hash.hex()),
          form.packing().compression(),
          form.seal(),
          form.sealVersion(),
          key.map(BackupKey::id));
    } catch (IOException e) {
      throw Failures.of(OPERATION, object, e);
    }
  }

  private FinishingOutputStream seal(Request request, Optional<BackupKey> key, OutputStream to)
      throws IOException, E2dException {
    if (key.isEmpty()) {
      return Codecs.pack(CompressionSettings.NONE, request.object(), to, 1);
    }
    if (request.form().padded()) {
      return cipher.sealPadded(key.get(), to);
    }
    return switch (request.form().family()) {
      case OWN -> cipher.seal(key.get(), to);
      case E2D -> request.keys().sealAsE2d(databaseBytes(request).orElseThrow(), to);
    };
  }

  private static DatabaseStream.Rules rules(Request request) {
    String name = "the snapshot for " + request.object();
    return new DatabaseStream.Rules(
        name,
        new UnusableObjectException(
            ErrorCode.SNAPSHOT_UNSUPPORTED,
            name,
            "is not an etcd database: it does not begin like one"),
        databaseBytes(request),
        true, // etcd sends its own hash at the end
        request.form().keepsHash());
  }

  private static OptionalLong databaseBytes(Request request) {
    return request.sourceBytes().isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(DatabaseStream.withoutHash(request.sourceBytes().getAsLong()));
  }
}
