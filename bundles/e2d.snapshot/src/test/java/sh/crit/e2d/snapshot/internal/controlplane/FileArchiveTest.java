package sh.crit.e2d.snapshot.internal.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;

class FileArchiveTest {
  private static final FileVersion VERSION = FileVersion.of(-1, "n1", 1000);

  private static ControlPlaneFiles files(int size, String... names) {
    SortedMap<String, Bytes> files = new TreeMap<>();
    Bytes content = Bytes.of(new byte[size]);
    Stream.of(names).forEach(name -> files.put(name, content));
    return new ControlPlaneFiles("k3s", "n1", files, List.of());
  }

  private static String write(ControlPlaneFiles files) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    FileArchive.write(VERSION, files, out);
    return out.toString(StandardCharsets.ISO_8859_1);
  }

  private static ControlPlaneFiles read(FileVersion version, String bytes) throws IOException {
    return FileArchive.read(
        version, new ByteArrayInputStream(bytes.getBytes(StandardCharsets.ISO_8859_1)));
  }

  private static void assertRefused(String why, String bytes) {
    String message = assertThrows(IOException.class, () -> read(VERSION, bytes)).getMessage();
    assertTrue(message.contains(why), message);
  }

  @Test
  void keepsUnusualNames() throws IOException {
    ControlPlaneFiles files = files(3, "a b/ü'$x", "a/..data/b", "a0", "a0.bak");
    assertEquals(files, read(VERSION, write(FileArchive.storable(files))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "/a", "../a", "a/../b", "a//b", "a/", "./a", "a\nb", "a\0", "\033[2J"})
  void anUnsafeNameIsNeitherReadNorSaved(String name) throws IOException {
    assertRefused("name", write(files(1, name, "good")));
    ControlPlaneFiles saved = read(VERSION, write(FileArchive.storable(files(1, name, "good"))));
    assertEquals(Set.of("good"), saved.files().keySet());
    assertEquals(1, saved.problems().size());
  }

  @ParameterizedTest
  @CsvSource({"1, 1048577", "17, 1048576", "2001, 0"})
  void enforcesTheLimits(int count, int size) throws IOException {
    ControlPlaneFiles files =
        files(size, IntStream.range(0, count).mapToObj(i -> "f" + i).toArray(String[]::new));
    assertRefused("limits", write(files));
    assertEquals(count - 1, read(VERSION, write(FileArchive.storable(files))).files().size());
  }

  @Test
  void refusesMalformedArchives() throws IOException {
    String good = write(files(1, "one", "two"));
    assertRefused("duplicate", good.replace("two", "one"));
    assertRefused("directory", write(files(1, "a", "a.b", "a/b")));
    assertRefused("after its last", good + "x");
    for (int length = 8; length < good.length(); length++) {
      assertRefused("truncated", good.substring(0, length));
    }
  }

  @ParameterizedTest
  @CsvSource({"1, n1, 1000", "-1, n2, 1000", "-1, n1, 1001"})
  void refusesARenamedObject(long cluster, String node, long second) throws IOException {
    String bytes = write(files(1, "a"));
    assertThrows(IOException.class, () -> read(FileVersion.of(cluster, node, second), bytes));
  }
}
