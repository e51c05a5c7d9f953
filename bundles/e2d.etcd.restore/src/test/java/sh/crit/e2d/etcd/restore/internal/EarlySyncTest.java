package sh.crit.e2d.etcd.restore.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EarlySyncTest {
  @TempDir Path dir;

  @Test
  void followsAFileThatAppearsAndGrows() throws IOException {
    Path file = dir.resolve("db");
    AtomicLong synced = new AtomicLong();
    EarlySync sync = new EarlySync(file, path -> synced.set(Files.size(path)));
    try (sync) {
      Files.write(file, new byte[1]);
      await().atMost(Duration.ofMinutes(1)).until(() -> synced.get() == 1);
      Files.write(file, new byte[2]);
      await().atMost(Duration.ofMinutes(1)).until(() -> synced.get() == 2);
    }
  }

  @Test
  void oneFailureFailsTheRestore() throws IOException {
    AtomicInteger calls = new AtomicInteger();
    EarlySync sync =
        new EarlySync(
            Files.createFile(dir.resolve("db")),
            path -> {
              if (calls.getAndIncrement() == 0) {
                throw new IOException("Input/output error");
              }
            });
    await().atMost(Duration.ofMinutes(1)).until(() -> calls.get() > 0);

    assertEquals("Input/output error", assertThrows(IOException.class, sync::close).getMessage());
  }
}
