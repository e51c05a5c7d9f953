package sh.crit.e2d.recoverybundle.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarUtils;
import sh.crit.e2d.api.error.E2dException;

/**
 * The tar archive in a recovery bundle. It contains only regular files, accessible only to their
 * owner.
 */
final class BundleTar {
  private static final int OWNER_ONLY = 0600;

  private BundleTar() {}

  /** Opens an archive for writing. Its entries are created with {@link #file}. */
  static TarArchiveOutputStream writer(OutputStream out) {
    TarArchiveOutputStream tar = new TarArchiveOutputStream(out, US_ASCII.name());
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
    tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
    return tar;
  }

  static TarArchiveEntry file(String name, long size, Instant time) {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setSize(size);
    entry.setMode(OWNER_ONLY);
    entry.setModTime(FileTime.from(time));
    return entry;
  }

  /**
   * Reads an archive strictly. The base class ignores header checksums and does not notice a
   * missing end marker.
   */
  static final class Entries extends TarArchiveInputStream {
    Entries(InputStream in) {
      super(in, US_ASCII.name());
    }

    /**
     * Moves to the next entry; empty at the end of the archive.
     *
     * @throws E2dException if neither an entry nor the end marker follows
     */
    Optional<TarArchiveEntry> next(String source) throws IOException, E2dException {
      try {
        return Optional.ofNullable(getNextEntry());
      } catch (IllegalArgumentException e) {
        throw BundleErrors.notABundle(source, "it holds no complete tar archive");
      }
    }

    @Override
    protected byte[] readRecord() throws IOException {
      byte[] header = super.readRecord();
      if (isAtEOF()
          || (header != null && (isEOFRecord(header) || TarUtils.verifyCheckSum(header)))) {
        return header;
      }
      // Use the exception type that the library throws for a checksum that is not a number.
      throw new IllegalArgumentException("not a tar header");
    }
  }
}
