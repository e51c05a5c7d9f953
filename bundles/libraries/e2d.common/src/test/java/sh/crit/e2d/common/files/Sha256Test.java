package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class Sha256Test {
  private static final String OF_ABC =
      "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

  @TempDir Path dir;

  @Test
  void matchesTheStandard() throws Exception {
    byte[] abc = "abc".getBytes(StandardCharsets.US_ASCII);
    assertEquals(OF_ABC, Sha256.of(abc));
    assertEquals(OF_ABC, Sha256.of(Files.write(dir.resolve("abc"), abc)));
  }

  @Test
  void copyContinuesIndependently() {
    MessageDigest digest = Sha256.begin();
    digest.update((byte) 'a');
    MessageDigest copy = Sha256.copy(digest);
    copy.update(new byte[] {'b', 'c'});

    assertEquals(OF_ABC, Sha256.hex(copy.digest()));
    assertEquals(Sha256.of(new byte[] {'a'}), Sha256.hex(digest.digest()));
  }
}
