package sh.crit.e2d.launcher.internal.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.audit.Caller;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.process.SystemService;

class AuditFileTest {
  @TempDir private Path directory;
  private NodeFiles files;
  private AuditFile file;

  @BeforeEach
  void create() throws IOException {
    files = new NodeFiles(directory.resolve("data"));
    Files.createDirectories(files.home());
    file = new AuditFile(files);
  }

  private static AuditEntry entry(String command) {
    return AuditEntry.ofCommand(new Caller("root", "alice"), command, List.of(), "");
  }

  private static List<String> commands(List<AuditEntry> entries) {
    return entries.stream().map(AuditEntry::command).toList();
  }

  @Test
  void rotatesAndReadsAcrossFiles() throws IOException {
    AuditFile small = new AuditFile(files, 500);
    for (int i = 0; i < 40; i++) {
      AuditEntry entry = entry("c" + i);
      small.append(entry);
      small.append(entry.done());
    }
    assertFalse(Files.exists(files.auditLog(5)));
    for (int i = 0; i < 5; i++) {
      assertTrue(Files.size(files.auditLog(i)) < 800);
    }
    List<AuditEntry> newest = small.newest(6);
    assertEquals(IntStream.range(0, 6).mapToObj(i -> "c" + (39 - i)).toList(), commands(newest));
    assertTrue(newest.stream().allMatch(entry -> entry.result() == AuditEntry.Progress.DONE));
  }

  @Test
  void damagedLinesCostNoOtherLine() throws IOException {
    file.append(entry("first"));
    Files.writeString(
        files.auditLog(0), "\r\n[1]\n{}\n\0\0\n{\"time\":\"2027", StandardOpenOption.APPEND);
    file.append(entry("second"));
    assertEquals(List.of("second", "first"), commands(file.newest(10)));
  }

  @Test
  void cleansLinesThatWereEdited() throws IOException {
    Files.writeString(files.auditLog(0), "{\"id\":\"1\",\"command\":\"a\\n\\u001b[2J\"}");
    assertEquals(List.of("a\\x0a\\x1b[2J"), commands(file.newest(10)));
  }

  @Test
  void followsNoLink() throws IOException {
    Path other = Files.writeString(directory.resolve("other"), "untouched");
    Files.createSymbolicLink(files.auditLog(0), other);
    assertThrows(IOException.class, () -> file.append(entry("stop")));
    assertThrows(IOException.class, () -> file.newest(1));
    assertEquals("untouched", Files.readString(other));
  }

  @Test
  void nodeKeepsLinesUntilTheDiskAcceptsThem() throws IOException {
    Files.delete(files.home());
    try (NodeAuditLog log = new NodeAuditLog(file, "n1")) {
      log.append(entry("recover"));
      assertFalse(Files.exists(files.home()));
      Files.createDirectory(files.home());
      log.append(entry("resume"));
      assertEquals(List.of("resume", "recover"), commands(file.newest(10)));
    }
  }

  @Test
  void retriesOfAnActionDoNotFloodTheLog() throws IOException {
    Files.writeString(files.state(), "{\n  \"schema\": 4,\n  \"name\": \"e2d-1234\"\n}");
    try (NodeAuditLog log = new NodeAuditLog(file, "")) {
      for (int i = 0; i <= 100; i++) {
        AuditEntry attempt = AuditEntry.ofAction("remove member 1", "it is gone");
        log.append(attempt);
        log.append(i < 100 ? attempt.exited(1) : attempt.done());
      }
      List<AuditEntry> entries = log.newest(100);
      assertEquals(6, entries.size());
      assertEquals(AuditEntry.Progress.DONE, entries.getFirst().result());
      assertEquals("e2d-1234", entries.getFirst().node());
    }
  }

  @Test
  void rootWritesAsWhoeverCanRedirectThePath() throws IOException {
    assumeTrue(SystemService.isRoot(), "only root can give files away");
    assertEquals(Optional.empty(), DirectoryOwner.of(files.home()));
    Path ofService = Files.createSymbolicLink(directory.resolve("of-service"), files.dataDir());
    Files.setAttribute(ofService, "unix:uid", 7980, LinkOption.NOFOLLOW_LINKS);
    Path ofRoot = Files.createSymbolicLink(directory.resolve("of-root"), ofService);
    DirectoryOwner owner = DirectoryOwner.of(ofRoot.resolve("e2d")).orElseThrow();
    assertTrue(owner.wrapper().containsAll(List.of("--reuid=7980", "--regid=65534")));
  }
}
