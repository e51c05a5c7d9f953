package sh.crit.e2d.transport.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.transport.tls.PemText.Block;

/**
 * The certificates and private keys of a file. Malformed PEM is accepted as long as its meaning is
 * clear; see {@link PemText}.
 *
 * <p>Exception messages begin with the name of the file, say how to fix the problem, and never
 * quote the file's content.
 */
public final class PemFile {
  private static final int LINE = 64;
  private static final Pattern PLAIN_CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\\s]+)-----END CERTIFICATE-----");

  private final Path file;
  private final byte[] content;
  private final List<Block> blocks;

  private PemFile(Path file, byte[] content, List<Block> blocks) {
    this.file = file;
    this.content = content;
    this.blocks = blocks;
  }

  /**
   * Reads a file.
   *
   * @throws IOException if the file cannot be read
   * @throws GeneralSecurityException if the file is truncated, too large, or a key store
   */
  public static PemFile read(Path file) throws IOException, GeneralSecurityException {
    return of(file, PemText.read(file));
  }

  /**
   * Parses content that was already read.
   *
   * @param file the file's name, for messages
   * @throws GeneralSecurityException as {@link #read}
   */
  public static PemFile of(Path file, byte[] content) throws GeneralSecurityException {
    List<Block> blocks = PemText.blocks(file, content);
    if (blocks.stream().anyMatch(block -> block.label().equals(DerKind.PKCS12))) {
      throw new GeneralSecurityException(
          file
              + " is a key store (PKCS#12 or JKS); convert it, for example with: openssl pkcs12 -in"
              + " FILE -nodes -out NEWFILE");
    }
    return new PemFile(file, content, blocks);
  }

  /**
   * Returns all certificates, in the order in which they appear in the file.
   *
   * @throws GeneralSecurityException if there is none, or one is damaged
   */
  public List<X509Certificate> certificates() throws GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> found = new ArrayList<>();
    for (Block block : blocks) {
      try {
        if (block.isCertificate()) {
          ByteArrayInputStream der = new ByteArrayInputStream(block.bytes());
          found.add((X509Certificate) factory.generateCertificate(der));
        } else if (block.label().equals(DerKind.PKCS7)) {
          factory.generateCertificates(new ByteArrayInputStream(block.bytes())).stream()
              .map(X509Certificate.class::cast)
              .forEach(found::add);
        }
      } catch (CertificateException | IllegalArgumentException e) {
        throw new GeneralSecurityException(
            file + " contains a damaged certificate; copy the file again", e);
      }
    }
    if (found.isEmpty()) {
      throw new GeneralSecurityException(file + " contains no certificate" + instead());
    }
    return found;
  }

  /**
   * Returns all certificates, beginning with the server or client certificate. Its issuers follow,
   * regardless of their order in the file.
   *
   * @throws GeneralSecurityException as {@link #certificates}
   */
  public List<X509Certificate> chain() throws GeneralSecurityException {
    List<X509Certificate> rest = certificates();
    List<X509Certificate> chain = new ArrayList<>();
    for (Optional<X509Certificate> next = leaf(rest);
        next.isPresent();
        next = issuer(chain, rest)) {
      chain.add(next.get());
      rest.remove(next.get());
    }
    chain.addAll(rest);
    return chain;
  }

  /** Returns the first certificate that has issued none of the others. */
  private static Optional<X509Certificate> leaf(List<X509Certificate> all) {
    return all.stream()
        .filter(
            each -> all.stream().noneMatch(other -> !other.equals(each) && isIssuer(each, other)))
        .findFirst()
        .or(() -> Optional.of(all.get(0)));
  }

  private static Optional<X509Certificate> issuer(
      List<X509Certificate> chain, List<X509Certificate> rest) {
    X509Certificate last = chain.get(chain.size() - 1);
    return rest.stream().filter(each -> isIssuer(each, last)).findFirst();
  }

  private static boolean isIssuer(X509Certificate ca, X509Certificate of) {
    return ca.getSubjectX500Principal().equals(of.getIssuerX500Principal())
        && !of.getSubjectX500Principal().equals(of.getIssuerX500Principal());
  }

  /**
   * The first private key.
   *
   * @throws java.security.NoSuchAlgorithmException if Java does not support keys of this type
   * @throws GeneralSecurityException if there is none, or it is damaged or encrypted
   */
  public PrivateKey privateKey() throws GeneralSecurityException {
    return PrivateKeys.decode(file, pkcs8Keys(1).get(0));
  }

  /** Returns all private keys. Fails in the same cases as {@link #privateKey}. */
  public List<PrivateKey> privateKeys() throws GeneralSecurityException {
    List<PrivateKey> keys = new ArrayList<>();
    for (byte[] each : pkcs8Keys(blocks.size())) {
      keys.add(PrivateKeys.decode(file, each));
    }
    return keys;
  }

  /**
   * Returns between one and {@code most} private keys, each as PKCS#8 in DER, whatever its format
   * in the file.
   *
   * @throws GeneralSecurityException as {@link #privateKey}
   */
  public List<byte[]> pkcs8Keys(int most) throws GeneralSecurityException {
    List<byte[]> keys = new ArrayList<>();
    for (Block block : blocks) {
      if (block.isPrivateKey() && keys.size() < most) {
        keys.add(pkcs8(block));
      }
    }
    if (keys.isEmpty()) {
      throw new GeneralSecurityException(
          file
              + (blocks.stream().anyMatch(Block::isCertificate)
                  ? " contains a certificate but no private key; use the key file"
                  : " contains no private key" + instead()));
    }
    return keys;
  }

  /** Returns the end of an error message: what the file contains instead, and the remedy. */
  private String instead() {
    return blocks.isEmpty()
        ? "; use a PEM file that does"
        : " but a " + blocks.get(0).label() + "; use another file";
  }

  private byte[] pkcs8(Block block) throws GeneralSecurityException {
    if (block.isEncrypted()) {
      throw new GeneralSecurityException(
          file
              + " is protected by a passphrase, which e2d cannot enter; remove the passphrase,"
              + " for example with: openssl pkey -in FILE -out NEWFILE");
    }
    try {
      return PrivateKeys.pkcs8(file, block.label(), block.bytes());
    } catch (IllegalArgumentException e) {
      throw PrivateKeys.damaged(file, e);
    }
  }

  /**
   * Returns the CA certificates as PEM that Go's stricter parser accepts.
   *
   * @return empty if Go can read the file as it is
   * @throws GeneralSecurityException as {@link #certificates}
   */
  public Optional<String> casForGo() throws GeneralSecurityException {
    List<X509Certificate> all = certificates();
    boolean alone = blocks.stream().allMatch(block -> block.label().equals(DerKind.CERTIFICATE));
    return alone && GoPem.reads(content, blocks) ? Optional.empty() : Optional.of(text(all));
  }

  /**
   * Returns the certificate and its issuers as PEM for a Go program; empty if Go can read the file
   * as it is.
   */
  public Optional<String> chainForGo() throws GeneralSecurityException {
    List<X509Certificate> chain = chain();
    boolean plain = blocks.stream().noneMatch(block -> GoPem.isOtherCertificate(block.label()));
    boolean first = chain.get(0).equals(certificates().get(0));
    boolean same = plain && first && GoPem.reads(content, blocks);
    return same ? Optional.empty() : Optional.of(text(chain));
  }

  /**
   * Returns the first private key as PEM for a Go program, even if Java does not support its type;
   * empty if Go can read the file as it is.
   */
  public Optional<String> keyForGo() throws GeneralSecurityException {
    byte[] pkcs8 = pkcs8Keys(1).get(0);
    Block block = blocks.stream().filter(Block::isPrivateKey).findFirst().orElseThrow();
    boolean whole = PrivateKeys.includesCurve(block.label(), block.bytes());
    return whole && GoPem.reads(content, blocks)
        ? Optional.empty()
        : Optional.of(block("PRIVATE KEY", pkcs8));
  }

  /** Writes certificates as plain PEM. */
  public static String text(List<X509Certificate> certificates)
      throws CertificateEncodingException {
    StringBuilder text = new StringBuilder();
    for (X509Certificate each : certificates) {
      text.append(block(DerKind.CERTIFICATE, each.getEncoded()));
    }
    return text.toString();
  }

  /**
   * Returns the file's content with the leaf certificate (the first of {@link #chain}) replaced. A
   * DER certificate stays DER, and in a PEM file all other bytes are kept. Less common formats are
   * converted to {@link #textWith plain PEM}.
   */
  public byte[] contentWith(X509Certificate renewed) throws GeneralSecurityException {
    byte[] old = chain().get(0).getEncoded();
    if (Arrays.equals(content, old)) {
      return renewed.getEncoded();
    }
    String wanted = Base64.getEncoder().encodeToString(old);
    String text = new String(content, StandardCharsets.ISO_8859_1);
    String fresh =
        text(List.of(renewed)).strip().replace("\n", text.contains("\r\n") ? "\r\n" : "\n");
    String replaced =
        PLAIN_CERTIFICATE
            .matcher(text)
            .replaceAll(found ->
                found.group(1).replaceAll("\\s", "").equals(wanted) ? fresh : found.group());
    return (replaced.equals(text) ? textWith(renewed) : replaced)
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns all blocks as plain PEM, with the first certificate of the chain replaced. */
  public String textWith(X509Certificate renewed) throws GeneralSecurityException {
    List<X509Certificate> chain = chain();
    chain.set(0, renewed);
    StringBuilder text = new StringBuilder(text(chain));
    for (Block other : blocks) {
      if (other.isEncrypted()) {
        // Copy an encrypted block unchanged, because its headers are needed to decrypt it.
        text.append(
            "-----BEGIN %1$s-----%2$s-----END %1$s-----\n".formatted(other.label(), other.text()));
      } else if (!other.isCertificate() && !other.label().equals(DerKind.PKCS7)) {
        try {
          text.append(block(other.label(), other.bytes()));
        } catch (IllegalArgumentException e) {
          throw PrivateKeys.damaged(file, e);
        }
      }
    }
    return text.toString();
  }

  /** Formats one PEM block, including the final line break. */
  public static String block(String label, byte[] der) {
    String base64 = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
  }
}
