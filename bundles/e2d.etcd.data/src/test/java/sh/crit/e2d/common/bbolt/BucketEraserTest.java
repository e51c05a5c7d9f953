package sh.crit.e2d.common.bbolt;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.testkit.etcd.BoltBuilder;

/** Empties one bucket, in both of bbolt's forms, and checks that nothing else changes. */
class BucketEraserTest {
  private static final int PAGE = 4096;

  @TempDir Path dir;

  private static SortedMap<String, byte[]> content(String key) {
    SortedMap<String, byte[]> content = new TreeMap<>();
    content.put(key, BoltBuilder.text("value"));
    return content;
  }

  private Path database() throws Exception {
    SortedMap<String, byte[]> root = new TreeMap<>();
    root.put("@inline", BoltBuilder.inline(content("a")));
    root.put("@other", BoltBuilder.inline(content("b")));
    root.put("@paged", BoltBuilder.bucketAt(4));
    return new BoltBuilder(PAGE, 5)
        .meta(0, 1, 3, 5)
        .meta(1, 2, 3, 5)
        .leaf(3, 0, root)
        .leaf(4, 0, content("c"))
        .write(dir.resolve("db"));
  }

  private static Optional<byte[]> lastKey(Path database, String bucket) throws Exception {
    try (BoltFile file = BoltFile.open(database)) {
      return file.root().bucket(bucket).orElseThrow().lastKey();
    }
  }

  @Test
  void aBucketIsEmptiedInPlace() throws Exception {
    Path database = database();
    for (String bucket : new String[] {"inline", "paged"}) {
      assertTrue(BucketEraser.empty(database, bucket));
      assertEquals(Optional.empty(), lastKey(database, bucket));
      assertFalse(BucketEraser.empty(database, bucket), "the bucket is already empty");
    }
    assertArrayEquals(BoltBuilder.text("b"), lastKey(database, "other").orElseThrow());
  }

  @Test
  void nothingIsWrittenForABucketThatIsNotThere() throws Exception {
    Path database = database();
    byte[] before = Files.readAllBytes(database);
    assertFalse(BucketEraser.empty(database, "none"));
    assertArrayEquals(before, Files.readAllBytes(database));
  }
}
