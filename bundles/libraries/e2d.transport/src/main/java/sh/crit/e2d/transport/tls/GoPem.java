package sh.crit.e2d.transport.tls;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import sh.crit.e2d.transport.tls.PemText.Block;

/**
 * PEM as Go's {@code encoding/pem} reads it: each BEGIN and END marker must be alone on its line.
 * Go silently skips other blocks.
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

  /** Whether a block is a certificate for OpenSSL and others, but not for Go. */
  static boolean isOtherCertificate(String label) {
    return label.equals(DerKind.PKCS7)
        || (label.endsWith(DerKind.CERTIFICATE) && !label.equals(DerKind.CERTIFICATE));
  }
}
