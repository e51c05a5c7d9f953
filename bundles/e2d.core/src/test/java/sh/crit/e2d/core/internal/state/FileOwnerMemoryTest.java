package sh.crit.e2d.core.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.files.NodeFiles;

class FileOwnerMemoryTest {
  @Test
  void extendsTheFileOfTheFirstRelease(@TempDir Path dir) throws IOException {
    NodeFiles files = new NodeFiles(dir);
    Files.createDirectories(files.home());
    Files.writeString(files.storeOwner(), "store\nc1\n0\n7\ncluster c2\n");
    FileOwnerMemory memory = new FileOwnerMemory(files);
    OwnerMemory.Content old = memory.load();
    assertEquals(
        new OwnerMemory.Content("store", 0xc1, 0, 7, "cluster c2", false, "", Set.of(), 0), old);

    OwnerMemory.Content next =
        old.withSuccessor("cluster c2", true).servedAt("a ", Set.of(-1L, 2L)).withColdStart(9);
    memory.save(next, false);

    assertEquals(next, memory.load());
  }
}
