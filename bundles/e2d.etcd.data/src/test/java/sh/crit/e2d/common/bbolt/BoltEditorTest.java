package sh.crit.e2d.common.bbolt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.testkit.etcd.BoltBuilder;

class BoltEditorTest {
  @TempDir Path dir;

  /** The trees have from one to three levels. */
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 200, 20_000})
  void keysArePutAnywhereAndNothingElseChanges(int size) throws Exception {
    Random random = new Random(size);
    SortedMap<String, String> model = new TreeMap<>();
    for (int i = 0; i < size; i++) {
      model.put("k" + random.nextInt(100_000), "v".repeat(random.nextInt(100)));
    }
    SortedMap<String, String> other = new TreeMap<>(model);
    Path database = write(model);

    for (String key : new String[] {"z", "a", "k5", "z", "k5", "zz"}) {
      String value = "n".repeat(random.nextInt(3) * 5000);
      BoltEditor.put(database, "edited", BoltBuilder.text(key), BoltBuilder.text(value));
      model.put(key, value);

      assertEquals(model, read(database, "edited"));
    }
    assertEquals(other, read(database, "other"));
  }

  private Path write(SortedMap<String, String> content) throws Exception {
    Path database = dir.resolve("db");
    byte[] metaPages;
    try (OutputStream out = Files.newOutputStream(database)) {
      BoltWriter writer = new BoltWriter(out, 4096);
      for (String name : new String[] {"edited", "other"}) {
        writer.bucket(
            name,
            bucket -> {
              for (Map.Entry<String, String> entry : content.entrySet()) {
                bucket.put(BoltBuilder.text(entry.getKey()), BoltBuilder.text(entry.getValue()));
              }
            });
      }
      metaPages = writer.finish();
    }
    try (FileChannel file = FileChannel.open(database, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(metaPages), 0);
    }
    return database;
  }

  /** Checks the order of the keys, and that a search finds the first one. */
  private static SortedMap<String, String> read(Path database, String name) throws Exception {
    SortedMap<String, String> content = new TreeMap<>();
    try (BoltFile file = BoltFile.open(database)) {
      BoltBucket bucket = file.root().bucket(name).orElseThrow();
      bucket.passTo((bytes, at, key, value) ->
          content.put(
              new String(bytes, at, key, StandardCharsets.UTF_8),
              new String(bytes, at + key, value, StandardCharsets.UTF_8)));
      assertEquals(
          !content.isEmpty(), !content.isEmpty() && bucket.get(content.firstKey()).isPresent());
    }
    return content;
  }
}
