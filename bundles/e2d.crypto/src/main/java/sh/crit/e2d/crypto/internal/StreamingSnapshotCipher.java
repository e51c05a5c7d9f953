package sh.crit.e2d.crypto.internal;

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
import sh.crit.e2d.crypto.internal.seal.OpeningStream;
import sh.crit.e2d.crypto.internal.seal.SealingKey;
import sh.crit.e2d.crypto.internal.seal.SealingStream;
import sh.crit.e2d.internal.crypto.ClusterKeys;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.OpenedInputStream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.crypto.SnapshotCipher;

/**
 * Encrypts and decrypts backups in the supported formats, with keys derived from the CA key. The
 * purpose strings for key derivation must never change, because stored backups depend on them.
 */
@Component(service = SnapshotCipher.class)
public final class StreamingSnapshotCipher implements SnapshotCipher {
  private static final String ID_PURPOSE = "snapshot-key-id";
  private static final String SECRET_PURPOSE = "snapshot";

  private final ClusterKeys keys;
  private final SecureRandom random = new SecureRandom();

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
  public String keyId(Path caKey) throws E2dException {
    return key(caKey).name();
  }

  @Override
  public List<String> keyIds(Path caKey) throws E2dException {
    return all(caKey).stream().map(SealingKey::name).toList();
  }

  @Override
  public FinishingOutputStream seal(Path caKey, OutputStream to) throws E2dException, IOException {
    return new SealingStream(key(caKey), draw(SealingStream.saltBytes()), false, to);
  }

  @Override
  public FinishingOutputStream sealPadded(Path caKey, OutputStream to)
      throws E2dException, IOException {
    return new SealingStream(key(caKey), draw(SealingStream.saltBytes()), true, to);
  }

  @Override
  public FinishingOutputStream sealAsE2d(Path caKey, long plainBytes, OutputStream to)
      throws E2dException, IOException {
    return new E2dSealingStream(E2dKey.of(caKey), draw(E2dSealingStream.ivBytes()), plainBytes, to);
  }

  @Override
  public OpenedInputStream open(SealFormat format, Path caKey, String object, InputStream sealed)
      throws E2dException, IOException {
    return switch (format) {
      case SEALED -> new OpeningStream(all(caKey), object, sealed);
      case E2D -> new E2dOpeningStream(E2dKey.of(caKey), keyId(caKey), object, sealed);
    };
  }

  private SealingKey key(Path caKey) throws E2dException {
    return new SealingKey(
        keys.derive(caKey, ID_PURPOSE, SealingKey.ID_BYTES),
        keys.derive(caKey, SECRET_PURPOSE, SealingKey.SECRET_BYTES));
  }

  private List<SealingKey> all(Path caKey) throws E2dException {
    List<byte[]> ids = keys.deriveAll(caKey, ID_PURPOSE, SealingKey.ID_BYTES);
    List<byte[]> secrets = keys.deriveAll(caKey, SECRET_PURPOSE, SealingKey.SECRET_BYTES);
    return IntStream.range(0, Math.min(ids.size(), secrets.size()))
        .mapToObj(i -> new SealingKey(ids.get(i), secrets.get(i)))
        .toList();
  }

  private byte[] draw(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
