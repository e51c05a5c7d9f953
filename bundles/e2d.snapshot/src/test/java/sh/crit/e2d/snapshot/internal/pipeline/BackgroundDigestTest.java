package sh.crit.e2d.snapshot.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.common.files.Sha256;

class BackgroundDigestTest {
  @Test
  void theResultIsThatOfOneThread() throws IOException {
    Random random = new Random(1);
    MessageDigest expected = Sha256.begin();
    BackgroundDigest digest = new BackgroundDigest(Sha256.begin());
    for (int part = 0; part < 3; part++) {
      for (int i = 0; i < 50; i++) {
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(1, 21))];
        random.nextBytes(bytes);
        expected.update(bytes);
        digest.write(bytes);
        expected.update((byte) i);
        digest.write(i);
      }
      assertEquals(Sha256.hex(Sha256.copy(expected).digest()), digest.hex());
    }
  }
}
