package sh.crit.e2d.snapshot.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackgroundOutputTest {
  private static final int BYTES = 3_000_000;

  @Test
  void keepsTheOrderOfPiecesOfAnySize() throws IOException {
    Random random = new Random(1);
    byte[] all = new byte[BYTES];
    random.nextBytes(all);
    ByteArrayOutputStream sink = new ByteArrayOutputStream();
    try (BackgroundOutput out = new BackgroundOutput(sink)) {
      for (int at = 0; at < BYTES; ) {
        int length = Math.min(BYTES - at, random.nextInt(1 << random.nextInt(21)));
        out.write(all, at, length);
        at += length;
        if (random.nextInt(10) == 0) {
          out.flush();
          assertEquals(at, sink.size());
        }
      }
      out.flush();
    }
    assertArrayEquals(all, sink.toByteArray());
  }

  @Test
  void aLongStreamChangesThreadsSeldom() throws IOException {
    List<Integer> pieces = new ArrayList<>();
    fill(
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            pieces.add(length);
          }
        });
    assertEquals(List.of(1 << 18, 1 << 20, 1 << 20), pieces.subList(0, 3));
  }

  /** The sink fails once only, so that no later write hides a failure that was dropped. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1_000_000, BYTES - 700_000, BYTES - 1})
  void reportsAFailureAtAnyByte(int failing) {
    OutputStream sink =
        new OutputStream() {
          private int count;

          @Override
          public void write(int value) throws IOException {
            if (count++ == failing) {
              throw new IOException("No space left on device");
            }
          }
        };
    IOException failure = assertThrows(IOException.class, () -> fill(sink));
    assertEquals("No space left on device", failure.getMessage());
  }

  private static void fill(OutputStream sink) throws IOException {
    try (BackgroundOutput out = new BackgroundOutput(sink)) {
      for (int at = 0; at < BYTES; at += 1_000) {
        out.write(new byte[1_000]);
      }
      out.flush();
    }
  }
}
