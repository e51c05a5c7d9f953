package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTreeTest {
  @TempDir Path dir;

  private Path tree;
  private Path kept;

  @BeforeEach
  void plant() throws Exception {
    kept = Files.createDirectory(dir.resolve("kept"));
    Files.writeString(kept.resolve("file"), "12345");
    tree = dir.resolve("tree");
    Files.createDirectories(tree.resolve("a/b"));
    Files.writeString(tree.resolve("a/b/file"), "123");
    Files.writeString(tree.resolve("a-b"), "12");
    Files.createSymbolicLink(tree.resolve("a/link"), kept);
    Files.createSymbolicLink(tree.resolve("dead"), dir.resolve("nowhere"));
  }

  @Test
  void shortensOnlyLargeFilesThatHaveNoOtherName() throws Exception {
    long size = 70 << 20;
    try (RandomAccessFile alone = new RandomAccessFile(tree.resolve("alone").toFile(), "rw");
        RandomAccessFile shared = new RandomAccessFile(kept.resolve("shared").toFile(), "rw")) {
      alone.setLength(size);
      shared.setLength(size);
      Files.createSymbolicLink(tree.resolve("soft"), kept.resolve("shared"));
      Files.createLink(tree.resolve("hard"), kept.resolve("shared"));

      FileTree.deleteGradually(tree);

      assertFalse(FileTree.exists(tree));
      assertEquals(6 << 20, alone.length());
      assertEquals(size, shared.length());
    }
  }

  @Test
  void deletesLinksButNotTheirTargets() throws Exception {
    FileTree.sync(tree);
    FileTree.delete(tree);

    assertFalse(FileTree.exists(tree));
    assertTrue(Files.exists(kept.resolve("file")));
    FileTree.delete(tree);
    FileTree.delete(kept.resolve("file"));
    assertFalse(Files.exists(kept.resolve("file")));
  }

  @Test
  void danglingLinkExists() throws Exception {
    assertTrue(FileTree.exists(tree.resolve("dead")));
    assertFalse(FileTree.exists(tree.resolve("none")));
  }

  @Test
  void countsFilesButNotLinkTargets() throws Exception {
    long links = Files.readSymbolicLink(tree.resolve("a/link")).toString().length();
    links += Files.readSymbolicLink(tree.resolve("dead")).toString().length();

    assertEquals(5 + links, FileTree.size(tree));
    assertEquals(0, FileTree.size(dir.resolve("none")));
  }

  @Test
  void missingFileCannotBeSynced() {
    assertThrows(NoSuchFileException.class, () -> FileTree.sync(dir.resolve("none")));
  }
}
