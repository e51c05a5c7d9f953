package sh.crit.e2d.report.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * A piece of a diagnostic report's file, small enough for one JSON answer to another node.
 *
 * @param packed the text, compressed with gzip and encoded in Base64; empty if there is no text
 * @param next the position from which to request the next piece, or {@link #END}
 */
record ReportPiece(String packed, long next) {
  static final long END = -1;
  static final ReportPiece NONE = new ReportPiece("", END);
  private static final int MAX_UNPACKED = 4 << 20;

  static ReportPiece of(Stream<String> lines, long next) throws IOException {
    byte[] text = lines.map(line -> line + "\n").collect(Collectors.joining()).getBytes(UTF_8);
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(text);
    }
    return new ReportPiece(
        text.length == 0 ? "" : Base64.getEncoder().encodeToString(packed.toByteArray()), next);
  }

  /** Returns a piece with as many of the last lines as fit. */
  static ReportPiece ofLast(List<String> lines) throws IOException {
    ReportPiece all = of(lines.stream(), END);
    return all.fits() ? all : ofLast(lines.subList(lines.size() / 4 + 1, lines.size()));
  }

  boolean fits() {
    return packed.length() < Questions.MAX_BYTES - 100;
  }

  byte[] unpack() throws IOException {
    try (InputStream in =
        new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(packed)))) {
      return in.readNBytes(MAX_UNPACKED);
    }
  }
}
