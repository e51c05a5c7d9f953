package sh.crit.e2d.snapshot.internal.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.io.input.BrokenInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/** The checks that the library does not make. The second header begins at byte 1536. */
class TarArchiveTest {
  private static final int BACKUP_BYTES = 1000;

  @Test
  void findsTheBackup() throws IOException {
    assertEquals(BACKUP_BYTES, read(new ByteArrayInputStream(archive())).length);
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 1520, 1600, 2050, 2600})
  void anEarlyEndIsDamageAndAFailingStoreIsNot(int length) throws IOException {
    byte[] part = Arrays.copyOf(archive(), length);
    IOException failure = new IOException("connection reset");
    InputStream failing =
        new SequenceInputStream(
            new ByteArrayInputStream(part), new BrokenInputStream(() -> failure));

    assertDamaged(part, "is truncated");
    assertSame(failure, assertThrows(IOException.class, () -> read(failing)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1537, 2600, 3100})
  void anAlteredHeaderOrEndIsDamage(int at) throws IOException {
    byte[] altered = archive();
    altered[at] ^= 1;

    assertDamaged(altered, "is damaged");
  }

  @Test
  void dataWhoseBytesAddUpToZeroIsNoArchive() throws IOException {
    byte[] data = new byte[TarArchive.BLOCK];
    // These cancel the eight spaces that stand for the checksum in its own sum.
    Arrays.fill(data, 0, 2, Byte.MIN_VALUE);

    try (InputStream in = Codecs.unpack("x", new ByteArrayInputStream(data))) {
      assertArrayEquals(data, in.readAllBytes());
    }
  }

  @Test
  void aHugeNameIsNotReadIntoMemory() {
    TarArchiveEntry name = new TarArchiveEntry("name", TarConstants.LF_GNUTYPE_LONGNAME);
    name.setSize(1 << 30);
    byte[] header = new byte[TarArchive.BLOCK];
    name.writeEntryHeader(header);

    assertDamaged(header, "a tar header of 1073741824 bytes");
  }

  private static void assertDamaged(byte[] tar, String words) {
    UnusableObjectException e =
        assertThrows(UnusableObjectException.class, () -> read(new ByteArrayInputStream(tar)));
    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, e.error().code());
    assertTrue(e.error().getMessage().contains(words), e::getMessage);
  }

  private static byte[] read(InputStream tar) throws IOException {
    try (InputStream in = new TarArchive(tar, "x", head -> head.length == BACKUP_BYTES)) {
      return in.readAllBytes();
    }
  }

  private static byte[] archive() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
      for (int size : new int[] {BACKUP_BYTES, 10}) {
        TarArchiveEntry entry = new TarArchiveEntry("file" + size);
        entry.setSize(size);
        tar.putArchiveEntry(entry);
        tar.write(new byte[size]);
        tar.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }
}
