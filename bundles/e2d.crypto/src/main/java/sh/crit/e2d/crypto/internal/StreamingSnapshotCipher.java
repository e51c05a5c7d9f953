package sh.crit.e2d.crypto.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.stream.IntStream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.crypto.internal.seal.E2dOpeningStream;
import sh.crit.e2d.crypto.internal.seal.E2dSealingStream;
import sh.crit.e2d.crypto.internal.seal.Hkdf;
import sh.crit.e2d.crypto.internal.seal.OpeningStream;
import sh.crit.e2d.crypto.internal.seal.SealingStream;
import sh.crit.e2d.internal.crypto.BackupKey;
import sh.crit.e2d.internal.crypto.ClusterKeys;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.OpenedInputStream;
import sh.crit.e2d.internal.crypto.SnapshotCipher;

/**
 * Encrypts and decrypts backups in the supported formats. The strings for key derivation must never
 * change, because stored backups depend on them.
 */
@Component(service = SnapshotCipher.class)
public final class StreamingSnapshotCipher implements SnapshotCipher {
  private static final String ID_PURPOSE = "snapshot-key-id";
  private static final String SECRET_PURPOSE = "snapshot";
  private static final byte[] KEY_FILE_SALT = "e2d backup key 1".getBytes(US_ASCII);

  private final ClusterKeys keys;
  private final SecureRandom random = new SecureRandom();

  /** Called by the service loader, for commands that run without the OSGi framework. */
  public StreamingSnapshotCipher() {
    this(new BouncyClusterKeys());
  }

  /** Called by the OSGi framework. */
  @Activate
  public StreamingSnapshotCipher(@Reference ClusterKeys keys) {
    this.keys = keys;
  }

  @Override
  public MessageDigest sha256() {
    return Sha256.begin();
  }

  @Override
  public BackupKey keyOf(byte[] line) {
    return new BackupKey(
        Hkdf.derive(line, KEY_FILE_SALT, ID_PURPOSE.getBytes(US_ASCII), BackupKey.ID_BYTES),
        Hkdf.derive(
            line, KEY_FILE_SALT, SECRET_PURPOSE.getBytes(US_ASCII), BackupKey.SECRET_BYTES));
  }

  @Override
  public List<BackupKey> keysOf(Path caKey) throws E2dException {
    List<byte[]> ids = keys.deriveAll(caKey, ID_PURPOSE, BackupKey.ID_BYTES);
    List<byte[]> secrets = keys.deriveAll(caKey, SECRET_PURPOSE, BackupKey.SECRET_BYTES);
    return IntStream.range(0, Math.min(ids.size(), secrets.size()))
        .mapToObj(i -> new BackupKey(ids.get(i), secrets.get(i)))
        .toList();
  }

  @Override
  public FinishingOutputStream seal(BackupKey key, OutputStream to) throws IOException {
    return new SealingStream(key, draw(SealingStream.saltBytes()), false, to);
  }

  @Override
  public FinishingOutputStream sealPadded(BackupKey key, OutputStream to) throws IOException {
    return new SealingStream(key, draw(SealingStream.saltBytes()), true, to);
  }

  @Override
  public FinishingOutputStream sealAsE2d(Path caKey, long plainBytes, OutputStream to)
      throws E2dException, IOException {
    return new E2dSealingStream(E2dKey.of(caKey), draw(E2dSealingStream.ivBytes()), plainBytes, to);
  }

  @Override
  public OpenedInputStream open(List<BackupKey> candidates, String object, InputStream sealed)
      throws IOException {
    return new OpeningStream(candidates, object, sealed);
  }

  @Override
  public OpenedInputStream openE2d(Path caKey, String object, InputStream sealed)
      throws E2dException, IOException {
    return new E2dOpeningStream(E2dKey.of(caKey), keysOf(caKey).getFirst().id(), object, sealed);
  }

  private byte[] draw(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
