package sh.crit.e2d.transport.tls;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import sh.crit.e2d.transport.tls.PemText.Block;

/**
 * Predicts how Go's {@code encoding/pem} reads a file. Go silently skips a block unless its BEGIN
 * and END markers are each alone on a line.
 */
final class GoPem {
  private static final Pattern BLOCK =
      Pattern.compile(
          "(?:\\A|\\n)-----BEGIN ([^\\n-]+)-----[ \\t\\r]*\\n"
              + "[A-Za-z0-9+/=\\s]+\\n-----END \\1-----[ \\t\\r]*(?=\\n|\\z)");

  private GoPem() {}

  /** Whether Go's parser finds exactly the given blocks in the content. */
  static boolean reads(byte[] content, List<Block> blocks) {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    List<String> found = BLOCK.matcher(text).results().map(block -> block.group(1)).toList();
    return found.equals(blocks.stream().map(Block::label).toList());
  }

  /** Whether OpenSSL and others read a block with this label as a certificate, but Go does not. */
  static boolean isOtherCertificate(String label) {
    return label.equals(DerKind.PKCS7)
        || (label.endsWith(DerKind.CERTIFICATE) && !label.equals(DerKind.CERTIFICATE));
  }
}
