package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/** Reads a tar archive in the old, POSIX or GNU format. Tar has checksums only for headers. */
final class TarArchive extends Archive {
  static final int BLOCK = TarConstants.DEFAULT_RCDSIZE;

  /**
   * Headers are limited in size and number, because commons-compress holds long names and
   * attributes in memory, and reads their headers recursively.
   */
  private static final int MAX_HEADER_LENGTH = 1 << 20;

  private static final int MAX_HEADERS = 16;

  private final InputStream from;
  private final CheckedHeaders tar;
  private int headers;

  TarArchive(InputStream source, String object, Predicate<byte[]> isBackup) {
    super(object, "tar", isBackup);
    this.from =
        new UnpackedInputStream() {
          @Override
          protected int next(byte[] bytes, int offset, int length) throws IOException {
            return source.read(bytes, offset, length);
          }
        };
    this.tar = new CheckedHeaders();
  }

  /** Whether the first block of a file is a tar header with the right checksum. */
  static boolean begins(byte[] block) {
    try {
      return block.length >= BLOCK
          && block[0] != 0
          // Require a checksum. The library reads a missing one as 0, and the signed sum of random
          // bytes may also be 0.
          && block[TarConstants.CHKSUM_OFFSET] != 0
          && TarUtils.verifyCheckSum(Arrays.copyOf(block, BLOCK));
    } catch (IllegalArgumentException e) {
      // The checksum field does not contain a number.
      return false;
    }
  }

  @Override
  Optional<String> nextFile() throws IOException {
    headers = 0;
    try {
      TarArchiveEntry entry = tar.getNextEntry();
      // Sparse files are refused, because the library misplaces their parts if its source returns
      // fewer bytes than requested.
      if (entry != null && entry.isSparse()) {
        throw sparse();
      }
      return Optional.ofNullable(entry).map(TarArchiveEntry::getName);
    } catch (IOException | IllegalArgumentException e) {
      throw explained(e);
    }
  }

  @Override
  int readFile(byte[] bytes, int offset, int length) throws IOException {
    try {
      return tar.read(bytes, offset, length);
    } catch (IOException e) {
      throw explained(e);
    }
  }

  /**
   * Converts an error of the library into a report of a damaged archive. If the real cause was a
   * failure to read from the backup store, {@code from.read()} throws that failure again.
   */
  private UnusableObjectException explained(Exception e) throws IOException {
    if (e instanceof UnusableObjectException known) {
      return known;
    }
    return from.read() < 0 ? truncated() : damaged("damaged: it has an invalid tar header");
  }

  /**
   * A tar stream that checks each header. The library alone ignores header checksums, and mistakes
   * a partial header for the end of the archive.
   */
  private final class CheckedHeaders extends TarArchiveInputStream {
    CheckedHeaders() {
      super(from, BLOCK, BLOCK, StandardCharsets.UTF_8.name(), /* lenient= */ true);
    }

    @Override
    protected byte[] readRecord() throws IOException {
      byte[] header = from.readNBytes(BLOCK);
      if (header.length % BLOCK != 0) {
        throw truncated();
      }
      if (isEmpty(header)) {
        requireNothingMore();
        return null;
      }
      if (!begins(header) || ++headers > MAX_HEADERS) {
        throw damaged("damaged: the data after it is not tar");
      }
      TarArchiveEntry entry =
          new TarArchiveEntry(
              header,
              ZipEncodingHelper.getZipEncoding(StandardCharsets.UTF_8),
              /* lenient= */ true);
      if (entry.isSparse()) {
        throw sparse();
      }
      if (describesNext(entry) && entry.getSize() > MAX_HEADER_LENGTH) {
        throw damaged("damaged: it has a tar header of " + entry.getSize() + " bytes");
      }
      return header;
    }
  }

  private static boolean describesNext(TarArchiveEntry entry) {
    return entry.isPaxHeader()
        || entry.isGlobalPaxHeader()
        || entry.isGNULongNameEntry()
        || entry.isGNULongLinkEntry();
  }

  private static boolean isEmpty(byte[] block) {
    return Arrays.equals(block, new byte[block.length]);
  }

  private void requireNothingMore() throws IOException {
    byte[] rest = new byte[BLOCK];
    for (int read = from.read(rest); read >= 0; read = from.read(rest)) {
      if (!isEmpty(rest)) {
        throw damaged("damaged: more data follows the end of its tar data");
      }
    }
  }

  private UnusableObjectException truncated() {
    return damaged("truncated: it ends within its tar data");
  }

  private UnusableObjectException damaged(String what) {
    return UnusableObjectException.damaged(object, "is " + what);
  }

  private UnusableObjectException sparse() {
    return new UnusableObjectException(
        ErrorCode.SNAPSHOT_UNSUPPORTED,
        object,
        "is a sparse tar archive: create it again without --sparse");
  }
}
