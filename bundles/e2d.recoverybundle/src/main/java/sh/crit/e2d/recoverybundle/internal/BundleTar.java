package sh.crit.e2d.recoverybundle.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.apache.commons.compress.archivers.zip.ZipEncoding;
import sh.crit.e2d.api.error.E2dException;

/** The tar archive in a bundle: regular files, for their owner alone, with one header each. */
final class BundleTar {
  private static final int OWNER_ONLY = 0600;

  private BundleTar() {}

  /** Opens an archive for entries by {@link #file}. */
  static TarArchiveOutputStream writer(OutputStream out) {
    TarArchiveOutputStream tar = new TarArchiveOutputStream(out, US_ASCII.name());
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
    return tar;
  }

  static TarArchiveEntry file(String name, long size, Instant time) throws IOException {
    int cut = name.length() >= TarConstants.NAMELEN ? name.lastIndexOf('/') : -1;
    if (name.length() - cut - 1 >= TarConstants.NAMELEN || cut > TarConstants.PREFIXLEN) {
      throw new IOException("the name " + name + " is too long");
    }
    TarArchiveEntry entry =
        cut < 0
            ? new TarArchiveEntry(name)
            : new PrefixedEntry(name.substring(0, cut), name.substring(cut + 1));
    entry.setSize(size);
    entry.setMode(OWNER_ONLY);
    entry.setModTime(FileTime.from(time));
    return entry;
  }

  /**
   * Has its directory in the field "prefix", which the library reads but does not write. It would
   * add a header for a long name, and earlier versions of e2d refuse a bundle with such a header.
   */
  private static final class PrefixedEntry extends TarArchiveEntry {
    private static final int PREFIX_OFFSET = 345;

    private final String prefix;

    PrefixedEntry(String prefix, String name) {
      super(name);
      this.prefix = prefix;
    }

    @Override
    public void writeEntryHeader(byte[] header, ZipEncoding encoding, boolean starMode)
        throws IOException {
      super.writeEntryHeader(header, encoding, starMode);
      TarUtils.formatNameBytes(prefix, header, PREFIX_OFFSET, PREFIXLEN, encoding);
      Arrays.fill(header, CHKSUM_OFFSET, CHKSUM_OFFSET + CHKSUMLEN, (byte) ' ');
      TarUtils.formatCheckSumOctalBytes(
          TarUtils.computeCheckSum(header), header, CHKSUM_OFFSET, CHKSUMLEN);
    }
  }

  /** Reads an archive. By itself the library ignores checksums, and does not miss the end. */
  static final class Entries extends TarArchiveInputStream {
    Entries(InputStream in) {
      super(in, US_ASCII.name());
    }

    /**
     * Moves to the next entry; empty at the end of the archive.
     *
     * @throws E2dException if neither follows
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
      // The library throws the same for a checksum that is no number.
      throw new IllegalArgumentException("not a tar header");
    }
  }
}
