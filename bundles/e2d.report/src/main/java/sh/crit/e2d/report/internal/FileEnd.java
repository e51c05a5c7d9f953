package sh.crit.e2d.report.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The tail of a text file, which is read piece by piece.
 *
 * @param length the number of bytes to read from the end of the file
 */
record FileEnd(Path path, int length, LineFilter filter) {
  private static final int WINDOW = 256 << 10;

  /**
   * Reads and redacts whole lines, starting at a position. The filter never gets a partial line,
   * whatever position is requested, because it could mistake the middle of a logged value for a log
   * entry.
   */
  ReportPiece read(long position, Redactor redactor) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      long size = file.size();
      long start = Math.min(size, Math.max(Math.max(0, position), size - length));
      // The byte before the start shows whether a line begins there.
      long base = Math.max(0, start - 1);
      byte[] bytes = Channels.newInputStream(file.position(base)).readNBytes(WINDOW);
      for (int window = bytes.length; ; window /= 2) {
        String raw = new String(bytes, 0, window, StandardCharsets.ISO_8859_1);
        int from = start == 0 ? 0 : raw.indexOf('\n') + 1;
        int to = raw.lastIndexOf('\n') + 1;
        long next = base + window >= size ? ReportPiece.END : base + (to > 1 ? to : window);
        Stream<String> lines = new String(bytes, from, to - from, UTF_8).lines();
        ReportPiece piece = ReportPiece.of(filter.filter(lines, redactor), next);
        if (piece.fits()) {
          return piece;
        }
      }
    } catch (NoSuchFileException e) {
      return ReportPiece.NONE;
    }
  }
}
