package sh.crit.e2d.transport.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.common.files.SavedText;

/**
 * Finds the blocks of a PEM file, even if people or tools have mangled it. Accepts other character
 * encodings, a single long line, line breaks written as escape sequences, dashes that a word
 * processor has changed, and DER instead of PEM.
 */
final class PemText {
  /** The file size limit. Even a file with all CAs that an operating system trusts is smaller. */
  private static final int MAX_BYTES = 4 << 20;

  private static final String DASHES = "[-\u2010-\u2015]{2,}";
  private static final String LABEL = "([A-Z0-9][A-Z0-9 ]{0,39}?)";
  private static final Pattern BEGIN = Pattern.compile(DASHES + "BEGIN " + LABEL + DASHES);

  /** Lines like {@code Comment: …}, which some tools write above the Base64 text. */
  private static final Pattern HEADER = Pattern.compile("(?m)^[\\w-]+: .*$");

  private PemText() {}

  /**
   * The text between {@code BEGIN} and {@code END}.
   *
   * @param label what the block contains
   */
  record Block(String label, String text) {
    static Block of(String label, byte[] der) {
      return new Block(label, Base64.getEncoder().encodeToString(der));
    }

    /**
     * Whether the block is a certificate. Older OpenSSL versions use other labels, but those also
     * end in {@code CERTIFICATE}.
     */
    boolean isCertificate() {
      return label.endsWith("CERTIFICATE");
    }

    boolean isPrivateKey() {
      return label.endsWith("PRIVATE KEY");
    }

    boolean isEncrypted() {
      return label.startsWith("ENCRYPTED ") || text.contains("Proc-Type: 4,ENCRYPTED");
    }

    /**
     * Decodes the block's Base64 text.
     *
     * @throws IllegalArgumentException if the text is damaged
     */
    byte[] bytes() {
      return Base64.getMimeDecoder().decode(HEADER.matcher(text).replaceAll(""));
    }

    /** Omits the text, which may be a private key. */
    @Override
    public String toString() {
      return label;
    }
  }

  /** Reads a file. Exception messages begin with its name. */
  static byte[] read(Path file) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new GeneralSecurityException(
            file + " is too large for certificates and keys; use a PEM file");
      }
      return bytes;
    } catch (NoSuchFileException e) {
      throw new IOException(file + " does not exist", e);
    } catch (AccessDeniedException e) {
      throw new IOException(file + " is not readable for this user", e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the blocks of a file, in order. A DER file or a key store yields a single block.
   *
   * @throws GeneralSecurityException if the file ends within a block
   */
  static List<Block> blocks(Path file, byte[] bytes) throws GeneralSecurityException {
    String kind = DerKind.of(bytes);
    if (!kind.isEmpty()) {
      return List.of(Block.of(kind, bytes));
    }
    String text = text(bytes);
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    int at = 0;
    while (begin.find(at)) {
      String label = begin.group(1);
      Matcher end = Pattern.compile(DASHES + "END " + label + "(?=" + DASHES + ")").matcher(text);
      if (!end.find(begin.end())) {
        throw new GeneralSecurityException(
            file + " is incomplete: it ends within a " + label + "; copy it again");
      }
      blocks.add(new Block(label, text.substring(begin.end(), end.start())));
      // Resume the search before the END marker's closing dashes, because the next BEGIN marker may
      // follow them without a line break.
      at = end.end();
    }
    return List.copyOf(blocks);
  }

  /** Decodes a file leniently, because the text around the blocks may be in any encoding. */
  private static String text(byte[] bytes) {
    String text;
    try {
      text = SavedText.decode(bytes);
    } catch (CharacterCodingException e) {
      text = new String(bytes, StandardCharsets.ISO_8859_1);
    }
    return text.replace('\u00a0', ' ').replace("\\r", "").replace("\\n", "\n");
  }
}
