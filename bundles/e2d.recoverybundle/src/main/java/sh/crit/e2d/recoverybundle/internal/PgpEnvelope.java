package sh.crit.e2d.recoverybundle.internal;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.SymmetricKeyAlgorithmTags;
import org.bouncycastle.openpgp.PGPCompressedData;
import org.bouncycastle.openpgp.PGPEncryptedDataGenerator;
import org.bouncycastle.openpgp.PGPEncryptedDataList;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPLiteralData;
import org.bouncycastle.openpgp.PGPLiteralDataGenerator;
import org.bouncycastle.openpgp.PGPPBEEncryptedData;
import org.bouncycastle.openpgp.jcajce.JcaPGPObjectFactory;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPDigestCalculatorProviderBuilder;
import org.bouncycastle.openpgp.operator.jcajce.JcePBEDataDecryptorFactoryBuilder;
import org.bouncycastle.openpgp.operator.jcajce.JcePBEKeyEncryptionMethodGenerator;
import org.bouncycastle.openpgp.operator.jcajce.JcePGPDataEncryptorBuilder;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * OpenPGP encryption by a passphrase, in the form that every version of GnuPG reads. Ciphers and
 * digests are Java's own, which use the CPU's instructions.
 */
final class PgpEnvelope {
  private static final int BUFFER = 1 << 16;

  /** The largest count of OpenPGP: the key is a digest of 65 MB. */
  private static final int KEY_ITERATIONS = 0xff;

  private static final int BEGINNING = 5;

  private PgpEnvelope() {}

  /** Writes what is encrypted. */
  interface Plaintext {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Reads what was decrypted, which is not authenticated yet. */
  interface Reading<T> {
    T from(InputStream in) throws IOException, E2dException;
  }

  /** Encrypts; does not close the stream. */
  static void seal(OutputStream out, String passphrase, Plaintext plaintext) throws IOException {
    OutputStream buffered = new BufferedOutputStream(out, BUFFER);
    PGPEncryptedDataGenerator cipher =
        new PGPEncryptedDataGenerator(
            new JcePGPDataEncryptorBuilder(SymmetricKeyAlgorithmTags.AES_256)
                .setWithIntegrityPacket(true));
    PGPLiteralDataGenerator literal = new PGPLiteralDataGenerator();
    try {
      cipher.addMethod(
          new JcePBEKeyEncryptionMethodGenerator(
              passphrase.toCharArray(),
              new JcaPGPDigestCalculatorProviderBuilder().build().get(HashAlgorithmTags.SHA256),
              KEY_ITERATIONS));
      OutputStream encrypted = cipher.open(buffered, new byte[BUFFER]);
      plaintext.writeTo(
          literal.open(encrypted, PGPLiteralData.BINARY, "", PGPLiteralData.NOW, new byte[BUFFER]));
    } catch (PGPException e) {
      throw new IOException("cannot encrypt: " + e.getMessage(), e);
    }
    // Only after success: what has failed must not get a valid end.
    literal.close();
    cipher.close();
    buffered.flush();
  }

  /**
   * Decrypts and authenticates. What the reader finds wrong is reported only if it is no damage.
   *
   * @param source the name in messages
   * @throws IOException if the stream has failed
   */
  static <T> T open(InputStream in, String source, String passphrase, Reading<T> reading)
      throws IOException, E2dException {
    Watched watched = new Watched(in);
    try {
      InputStream buffered = new BufferedInputStream(watched, BUFFER);
      requireEnvelope(buffered, source);
      T read = authenticated(buffered, source, passphrase, reading);
      if (buffered.read() >= 0) {
        throw new IOException("bytes follow the end");
      }
      return read;
    } catch (IOException | PGPException | RuntimeException e) {
      // The library's parsers throw all of these for damaged packets.
      if (watched.failure != null) {
        throw watched.failure;
      }
      throw BundleErrors.of(
          ErrorCode.SNAPSHOT_DAMAGED,
          source,
          source + " is truncated or was altered; use another copy",
          e);
    }
  }

  private static <T> T authenticated(
      InputStream in, String source, String passphrase, Reading<T> reading)
      throws IOException, PGPException, E2dException {
    if (!(new JcaPGPObjectFactory(in).nextObject() instanceof PGPEncryptedDataList list)
        || !(list.get(0) instanceof PGPPBEEncryptedData data)
        || !data.isIntegrityProtected()) {
      throw new IOException("no authenticated data follows the key");
    }
    InputStream decrypted = decrypt(data, source, passphrase);
    T read;
    try {
      read = reading.from(literal(decrypted));
    } catch (E2dException e) {
      if (e.code() == ErrorCode.SNAPSHOT_UNSUPPORTED) {
        verify(data, decrypted);
      }
      throw e;
    }
    verify(data, decrypted);
    return read;
  }

  /** Accepts a passphrase packet of version 4 whose derivation of the key needs no memory. */
  private static void requireEnvelope(InputStream in, String source)
      throws IOException, E2dException {
    in.mark(BEGINNING);
    byte[] first = in.readNBytes(BEGINNING);
    in.reset();
    boolean packet =
        first.length == BEGINNING && (first[0] == (byte) 0x8c || first[0] == (byte) 0xc3);
    if (!packet || first[2] != 4 || first[4] != 3) {
      throw BundleErrors.notABundle(
          source, first.length == 0 ? "it is empty" : "it does not begin like one");
    }
  }

  private static InputStream decrypt(PGPPBEEncryptedData data, String source, String passphrase)
      throws PGPException, E2dException {
    try {
      return data.getDataStream(
          new JcePBEDataDecryptorFactoryBuilder().build(passphrase.toCharArray()));
    } catch (PGPException e) {
      if (e.getCause() instanceof IOException) {
        throw e;
      }
      throw BundleErrors.of(
          ErrorCode.WRONG_KEY, source, "the passphrase does not decrypt " + source, e);
    }
  }

  private static InputStream literal(InputStream decrypted) throws IOException, PGPException {
    Object packet = new JcaPGPObjectFactory(decrypted).nextObject();
    if (packet instanceof PGPCompressedData compressed) {
      packet = new JcaPGPObjectFactory(compressed.getDataStream()).nextObject();
    }
    if (packet instanceof PGPLiteralData literal) {
      return literal.getInputStream();
    }
    throw new IOException("it holds no data");
  }

  private static void verify(PGPPBEEncryptedData data, InputStream decrypted)
      throws IOException, PGPException {
    decrypted.transferTo(OutputStream.nullOutputStream());
    if (!data.verify()) {
      throw new IOException("the modification detection code is wrong");
    }
  }

  /** Tells a failure of the disk or the network from damage. Only a buffer reads it. */
  private static final class Watched extends FilterInputStream {
    private IOException failure;

    Watched(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      try {
        return in.read(into, offset, length);
      } catch (IOException e) {
        failure = e;
        throw e;
      }
    }

    /** A channel's stream would ask a pipe for its position. */
    @Override
    public int available() {
      return 0;
    }
  }
}
