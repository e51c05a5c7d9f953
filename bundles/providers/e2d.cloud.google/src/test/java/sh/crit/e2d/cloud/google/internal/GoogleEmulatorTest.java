package sh.crit.e2d.cloud.google.internal;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.testkit.cloud.StorageEmulator;

/** The contract against fake-gcs-server. */
@Tag("long")
class GoogleEmulatorTest extends StoreContract {
  private static StorageEmulator emulator;

  private final String folder = UUID.randomUUID().toString();
  private final GoogleStorage storage =
      new GoogleStorage(
          Map.of("STORAGE_EMULATOR_HOST", emulator.url().substring("http://".length())),
          Duration.ofSeconds(45));

  @BeforeAll
  static void start(@TempDir Path dir) throws IOException {
    emulator = StorageEmulator.google(dir).orElse(null);
    assumeTrue(emulator != null, StorageEmulator.MISSING);
  }

  @BeforeEach
  void skipWhatItLacks(TestInfo test) {
    assumeFalse(
        test.getDisplayName().startsWith("aCopyThatMayNotBe"),
        "fake-gcs-server ignores the conditions of a copy");
  }

  @AfterAll
  static void stop() {
    if (emulator != null) {
      emulator.close();
    }
  }

  @Override
  protected Store open() throws E2dException {
    return storage.open("gs://" + StorageEmulator.BUCKET + "/" + folder + "/a%20b/");
  }
}
