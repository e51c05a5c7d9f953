package sh.crit.e2d.report.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

class ReportArchiveTest {
  @TempDir Path dir;
  private final Map<String, String> files = new TreeMap<>();

  private List<Reports.Share> write(ReportArchive.Source... sources) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<Reports.Share> shares = ReportArchive.write(List.of(sources), out);
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(out.toByteArray()))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
      }
    }
    return shares;
  }

  private ReportArchive.Source node(String name, int length, String... index) {
    FileEnd log = new FileEnd(dir.resolve("log"), length, (lines, redactor) -> lines);
    return new ReportArchive.Source(
        name,
        (file, position) -> {
          try {
            return switch (file) {
              case OwnShare.INDEX -> ReportPiece.of(Stream.of(index), ReportPiece.END);
              case "refused" -> throw OwnShare.failure("no", null);
              case "silent" -> throw new E2dException(ErrorCode.UNREACHABLE, "report", "", "gone");
              case "garbled" -> new ReportPiece("?", 0);
              default ->
                  Optional.of(log.read(position, RedactorTest.REDACTOR))
                      .filter(ReportPiece::fits)
                      .orElseThrow();
            };
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void aLongFileArrivesInWholeLinesWithoutThoseThatAreTornOrHuge() throws IOException {
    String lines =
        new Random(1).longs(15_000).mapToObj(each -> each + "µ\n").collect(Collectors.joining());
    String end = "line\n" + lines + "x".repeat(600_000) + "\n" + lines + "torn";
    Files.writeString(dir.resolve("log"), "an old " + end);

    write(node("n1", end.getBytes(UTF_8).length, "log"));

    assertEquals(lines + lines, files.get("e2d-report/n1/log"));
  }

  @Test
  void namesWhatIsMissingAndKeepsEachNodeInItsFolder() throws IOException {
    Files.writeString(dir.resolve("log"), "line\n");

    List<Reports.Share> shares =
        write(
            node("../n", 99, "refused", "../up", "a", "silent", "b"),
            node("../n", 99, "a"),
            node("n3", 99, "garbled"));

    assertEquals(
        Set.of("e2d-report/___n/a", "e2d-report/___n.2/a", "e2d-report/nodes.json"),
        files.keySet());
    assertEquals(
        List.of("refused: no", "silent and the files after it: gone"), shares.get(0).problems());
    assertEquals("", shares.get(2).folder());
    assertTrue(files.get("e2d-report/nodes.json").contains("gave an unreadable answer"));
  }
}
