package sh.crit.e2d.snapshot.internal.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.Inflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.snapshot.internal.testing.CtlEtcd;

/** The JDK and gunzip read what was compressed in pieces. */
class BlockDeflaterTest {
  private static final int BLOCK = DeflateBlock.BYTES;
  private static final byte[] NOTHING = new byte[DeflateBlock.WINDOW];
  private static final byte[] LAST_BLOCK = {3, 0};

  @TempDir Path dir;

  @Test
  void anEmptyPieceEndsOnAByteBoundary() throws Exception {
    try (BlockDeflater deflater = new BlockDeflater(1)) {
      byte[] packed = pack(deflater, NOTHING, 0, new byte[0]);
      assertEquals(0, inflate(packed, 0).length);
    }
    assertReadByAnybody(new byte[0]);
  }

  @Test
  void oneByteIsRestored() throws Exception {
    assertReadByAnybody(new byte[] {42});
  }

  @Test
  void noiseHardlyGrows() throws Exception {
    byte[] noise = noise(5 * BLOCK + 1, 3);

    int packed = assertReadByAnybody(noise);

    assertTrue(packed < noise.length * 1.002, () -> noise.length + " became " + packed);
  }

  @Test
  void repeatedBytesShrinkToAlmostNothing() throws Exception {
    byte[] run = new byte[40 * BLOCK];
    Arrays.fill(run, run.length / 2, run.length, (byte) 7);

    int packed = assertReadByAnybody(run);

    assertTrue(packed < run.length / 150, () -> run.length + " became " + packed);
  }

  @Test
  void compressesAnEtcdDatabase() throws Exception {
    byte[] database;
    try (CtlEtcd etcd = new CtlEtcd(dir.resolve("data"), dir, true)) {
      for (int i = 0; i < 5; i++) {
        String value = "{\"kind\":\"Pod\",\"number\":" + i + "}";
        etcd.ctl("put", "/registry/pods/" + i, value.repeat(3000));
      }
      try (EtcdContent.Snapshot snapshot = etcd.snapshot()) {
        database = snapshot.stream().readAllBytes();
      }
    }

    int packed = assertReadByAnybody(database);

    assertTrue(packed < database.length / 2, () -> database.length + " became " + packed);
  }

  /** A piece that repeats the end of the previous one needs almost no space. */
  @Test
  void refersToTheWindow() throws Exception {
    byte[] window = noise(20_000, 4);
    try (BlockDeflater deflater = new BlockDeflater(1)) {
      byte[] packed = pack(deflater, window, window.length, window);

      assertTrue(packed.length < window.length / 10, () -> "became " + packed.length);
      byte[] both = new byte[2 * window.length];
      System.arraycopy(window, 0, both, 0, window.length);
      System.arraycopy(window, 0, both, window.length, window.length);
      byte[] first = pack(deflater, NOTHING, 0, window);
      assertArrayEquals(both, inflate(join(first, packed), both.length));
    }
  }

  /** The result only depends on the piece and its window. */
  @Test
  void eachPieceIsIndependentOfEarlierOnes() throws Exception {
    byte[] piece = Arrays.copyOf(noise(9000, 5), 30_000);
    try (BlockDeflater deflater = new BlockDeflater(1)) {
      byte[] before = pack(deflater, NOTHING, 0, piece);
      pack(deflater, noise(DeflateBlock.WINDOW, 6), DeflateBlock.WINDOW, noise(BLOCK, 7));
      pack(deflater, NOTHING, 0, new byte[BLOCK]);

      assertArrayEquals(before, pack(deflater, NOTHING, 0, piece));
      assertArrayEquals(piece, inflate(before, piece.length));
    }
  }

  /** Pieces of any size and kind, one after the other in one stream. */
  @Test
  void piecesOfAnySizeFormOneStream() throws Exception {
    Random random = new Random(8);
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    byte[] window = new byte[DeflateBlock.WINDOW];
    int windowed = 0;
    try (BlockDeflater deflater = new BlockDeflater(1)) {
      for (int i = 0; i < 60; i++) {
        byte[] piece = noise(random.nextInt(i % 3 == 0 ? 50 : BLOCK + 1), i);
        for (int at = 1 + random.nextInt(40_000); at < piece.length; at += 3) {
          piece[at] = piece[at % (1 + random.nextInt(200))];
        }
        packed.write(pack(deflater, window, windowed, piece));
        plain.write(piece);
        windowed = Math.min(window.length, piece.length);
        System.arraycopy(piece, piece.length - windowed, window, 0, windowed);
      }
    }
    assertArrayEquals(plain.toByteArray(), inflate(packed.toByteArray(), plain.size()));
  }

  private int assertReadByAnybody(byte[] plain) throws Exception {
    ByteArrayOutputStream to = new ByteArrayOutputStream();
    try (GzipSink sink = new GzipSink(to, 1, 2)) {
      sink.write(plain);
      sink.finish();
    }
    byte[] packed = to.toByteArray();
    byte[] back = Tool.run(dir, packed, "gunzip", "-c");
    assertArrayEquals(plain, back);
    byte[] body = Arrays.copyOfRange(packed, 10, packed.length - 8 - LAST_BLOCK.length);
    assertArrayEquals(plain, inflate(body, plain.length));
    return packed.length;
  }

  private static byte[] pack(BlockDeflater deflater, byte[] window, int windowed, byte[] piece) {
    int length = deflater.deflate(window, windowed, piece, piece.length);
    return Arrays.copyOf(deflater.output(), length);
  }

  /** Decompresses with the JDK after appending an end, which must fit the last piece. */
  private static byte[] inflate(byte[] body, int length) throws Exception {
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(join(body, LAST_BLOCK));
      byte[] plain = new byte[length];
      for (int done = 0; done < length; ) {
        int got = inflater.inflate(plain, done, length - done);
        assertTrue(got > 0, () -> "ends too early");
        done += got;
      }
      assertEquals(0, inflater.inflate(new byte[1]));
      assertTrue(inflater.finished(), "continues");
      assertEquals(0, inflater.getRemaining());
      return plain;
    } finally {
      inflater.end();
    }
  }

  private static byte[] noise(int length, long seed) {
    byte[] noise = new byte[length];
    new Random(seed).nextBytes(noise);
    return noise;
  }

  private static byte[] join(byte[] a, byte[] b) {
    byte[] joined = Arrays.copyOf(a, a.length + b.length);
    System.arraycopy(b, 0, joined, a.length, b.length);
    return joined;
  }
}
