package sh.crit.e2d.core.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.files.NodeFiles;

class LostFilesTest {
  @TempDir Path dir;
  private NodeFiles files;
  private LostFiles lost;
  private boolean running = true;

  @BeforeEach
  void make() throws Exception {
    files = new NodeFiles(dir);
    Files.createDirectories(files.home());
    lost = new LostFiles(files, new FileStateStore(files.state()), () -> running, Optional::empty);
  }

  private List<String> check() {
    lost.check();
    return lost.warnings();
  }

  @Test
  void newEtcdCreatesItsDirectoryItself() throws Exception {
    assertEquals(List.of(), check());
    Files.createDirectories(files.member());
    assertEquals(List.of(), check());
  }

  @Test
  void warnsAboutDataMissingWhileEtcdRuns() throws Exception {
    Files.createDirectories(files.member());
    assertEquals(List.of(), check());
    Files.delete(files.member());
    check();
    assertTrue(check().toString().contains("was deleted while etcd runs"));

    Files.createDirectories(files.member());
    assertEquals(List.of(), check());
  }

  @Test
  void nothingIsMissingWithoutAnEtcd() {
    running = false;
    check();
    assertEquals(List.of(), check());
  }
}
