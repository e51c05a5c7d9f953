package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.crypto.internal.BouncyClusterKeys;
import sh.crit.e2d.crypto.internal.StreamingSnapshotCipher;
import sh.crit.e2d.internal.crypto.ClusterKeys;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;

/** Databases like those from etcd, and backups of them in memory. */
public final class SampleSnapshots {
  public static final SnapshotCipher CIPHER = new StreamingSnapshotCipher(new KnownKeys());
  static final String NAME = "file:///backups/etcd.snapshot";
  public static final Optional<Path> KEY = Optional.of(key("rsa-pkcs1.pem"));
  public static final Optional<Path> OTHER_KEY = Optional.of(key("ec-sec1.pem"));

  private static final CompressionSettings GZIP = new CompressionSettings(Compression.GZIP, 6);
  private static final CompressionSettings ZSTD = new CompressionSettings(Compression.ZSTD, 3);

  private SampleSnapshots() {}

  /** Derives each secret once: some tests need those of one key thousands of times. */
  private static final class KnownKeys implements ClusterKeys {
    private final ClusterKeys keys = new BouncyClusterKeys();
    private final Map<List<Object>, List<byte[]>> known = new ConcurrentHashMap<>();

    @Override
    public byte[] derive(Path caKey, String purpose, int length) throws E2dException {
      return deriveAll(caKey, purpose, length).get(0);
    }

    @Override
    public List<byte[]> deriveAll(Path caKey, String purpose, int length) throws E2dException {
      List<Object> secret = List.of(content(caKey), purpose, length);
      List<byte[]> found = known.get(secret);
      if (found == null) {
        found = keys.deriveAll(caKey, purpose, length);
        known.put(secret, found);
      }
      return found;
    }

    /** Empty for a file that cannot be read, which fails each time. */
    private static String content(Path caKey) {
      try {
        return Files.readString(caKey, StandardCharsets.ISO_8859_1);
      } catch (IOException e) {
        return "";
      }
    }

    @Override
    public SSLContext mutualTls(Path caKey, String purpose) throws E2dException {
      return keys.mutualTls(caKey, purpose);
    }
  }

  public static KeyRing keys() {
    return keys(KEY);
  }

  public static KeyRing keys(Optional<Path> caKey) {
    return KeyRing.of(CIPHER, caKey);
  }

  public static String keyId(Path caKey) throws E2dException {
    return CIPHER.keysOf(caKey).getFirst().id();
  }

  /** All formats that can be written. */
  public static List<BackupFormat> forms() {
    return List.of(
        BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE),
        BackupFormat.unpadded(BackupFormat.Family.OWN, false, GZIP),
        BackupFormat.unpadded(BackupFormat.Family.OWN, false, ZSTD),
        BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE),
        BackupFormat.unpadded(BackupFormat.Family.OWN, true, GZIP),
        BackupFormat.unpadded(BackupFormat.Family.E2D, false, CompressionSettings.NONE),
        BackupFormat.unpadded(BackupFormat.Family.E2D, false, GZIP),
        BackupFormat.unpadded(BackupFormat.Family.E2D, true, CompressionSettings.NONE),
        BackupFormat.unpadded(BackupFormat.Family.E2D, true, GZIP),
        new BackupFormat(BackupFormat.Family.OWN, true, GZIP, true),
        new BackupFormat(BackupFormat.Family.OWN, true, ZSTD, true));
  }

  /** Returns data that is half noise and half repetition. */
  public static byte[] database(int pages) {
    byte[] database = new byte[pages * 4096];
    byte[] noise = new byte[database.length / 2];
    new Random(pages).nextBytes(noise);
    System.arraycopy(noise, 0, database, 0, noise.length);
    ByteBuffer.wrap(database)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(16, 0xED0CDAED)
        .putInt(24, 4096)
        .putLong(56, pages);
    return database;
  }

  public static byte[] withHash(byte[] database) throws Exception {
    byte[] snapshot = Arrays.copyOf(database, database.length + 32);
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(database);
    System.arraycopy(hash, 0, snapshot, database.length, hash.length);
    return snapshot;
  }

  static BackupEncoder.Request order(BackupFormat form, long sourceBytes) {
    return new BackupEncoder.Request(NAME, form, keys(), OptionalLong.of(sourceBytes));
  }

  public static byte[] backup(BackupFormat form, byte[] snapshot) throws E2dException {
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    new BackupEncoder(CIPHER, 2)
        .run(
            order(form, snapshot.length),
            new ByteArrayInputStream(snapshot),
            stored,
            ByteListener.NONE);
    return stored.toByteArray();
  }

  static byte[] restore(Restore.Request order, byte[] stored) throws E2dException {
    ByteArrayOutputStream database = new ByteArrayOutputStream();
    new Restore(CIPHER).run(order, new ByteArrayInputStream(stored), database, ByteListener.NONE);
    return database.toByteArray();
  }

  public static byte[] restore(byte[] stored) throws E2dException {
    return restore(Restore.Request.of(NAME, keys()), stored);
  }

  /** Creates the only type of key that the Go program's format supports. */
  public static Path newRsaKey(Path file) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
    return Files.writeString(
        file,
        "-----BEGIN PRIVATE KEY-----\n"
            + Base64.getMimeEncoder().encodeToString(key)
            + "\n-----END PRIVATE KEY-----\n");
  }

  private static Path key(String name) {
    try {
      return Path.of(SampleSnapshots.class.getResource("/keys/" + name).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
