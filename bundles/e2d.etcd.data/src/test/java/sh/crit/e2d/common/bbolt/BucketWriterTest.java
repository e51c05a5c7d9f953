package sh.crit.e2d.common.bbolt;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The rules for trees that bbolt relies on, but that its check does not look at. */
class BucketWriterTest {
  private static final int PAGE = 512;

  @Test
  void noBranchHasAnOnlyChildAndNoLeafWouldBeSplit() throws Exception {
    for (int entries = 0; entries < 300; entries++) {
      ByteBuffer file = database(entries);
      int at = 3 * PAGE;
      while (at < file.capacity()) {
        int count = file.getShort(at + 10);
        int overflow = file.getInt(at + 12);
        assertTrue(count >= 2 || file.getShort(at + BoltPage.FLAGS) == BoltPage.LEAF);
        assertTrue(count <= 4 || overflow == 0);
        at += (overflow + 1) * PAGE;
      }
    }
  }

  private static ByteBuffer database(int entries) throws Exception {
    Random random = new Random(entries);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BoltWriter out = new BoltWriter(bytes, PAGE);
    out.bucket(
        "key",
        bucket -> {
          for (int i = 0; i < entries; i++) {
            bucket.put(
                ByteBuffer.allocate(50).putInt(i).array(),
                new byte[random.nextInt(1 << random.nextInt(11))]);
          }
        });
    byte[] meta = out.finish();
    return ByteBuffer.wrap(bytes.toByteArray()).put(meta).order(ByteOrder.nativeOrder());
  }
}
