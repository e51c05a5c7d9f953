package sh.crit.e2d.crypto.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

class PaddingTest {
  private static final int HEADER = 96;
  private static final int CHUNK = 65_536;
  private static final int WORD_AND_TAG = 20;

  private static byte[] seal(byte[] content) throws Exception {
    ByteArrayOutputStream to = new ByteArrayOutputStream();
    try (FinishingOutputStream stream = Sealing.CIPHER.sealPadded(Sealing.key(Sealing.RSA), to)) {
      stream.write(content);
      stream.finish();
    }
    return to.toByteArray();
  }

  @ParameterizedTest
  @CsvSource({
    "0, 4096",
    "4092, 4096",
    "4093, 4352",
    "65532, 65536",
    "65533, 67584",
    "1000000, 1015808",
    "4194304, 4325376"
  })
  void onlyThePaddedSizeIsVisible(int size, int padded) throws Exception {
    byte[] content = Sealing.bytes(size, size);
    byte[] sealed = seal(content);

    int full = (padded - 1) / CHUNK;
    assertEquals(HEADER + padded + (full + 1) * WORD_AND_TAG, sealed.length);
    for (int chunk = 0; chunk <= full; chunk++) {
      int word = ByteBuffer.wrap(sealed).getInt(HEADER + chunk * (CHUNK + WORD_AND_TAG));
      assertEquals(chunk < full ? CHUNK : (padded - full * CHUNK) | Integer.MIN_VALUE, word);
    }
    assertArrayEquals(content, Sealing.open(SealFormat.SEALED, Sealing.RSA, sealed));
  }

  /**
   * Otherwise somebody could cut an object until it fails, and so learn the size of its content.
   */
  @Test
  void thePaddingAndTheVersionAreAuthenticated() throws Exception {
    byte[] sealed = seal(new byte[4 << 20]);
    byte[] flipped = sealed.clone();
    flipped[sealed.length - 100] ^= 1;
    byte[] relabelled = sealed.clone();
    relabelled[11] = 2;
    byte[] cut = Arrays.copyOf(sealed, sealed.length - CHUNK - WORD_AND_TAG);

    for (byte[] altered : List.of(flipped, relabelled, cut)) {
      UnusableObjectException thrown =
          assertThrows(
              UnusableObjectException.class,
              () -> Sealing.open(SealFormat.SEALED, Sealing.RSA, altered));
      assertEquals(ErrorCode.SNAPSHOT_DAMAGED, thrown.error().code());
    }
  }
}
