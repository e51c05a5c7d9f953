package sh.crit.e2d.cloud.azure.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;
import sh.crit.e2d.testkit.cloud.StorageEmulator;

/** The contract against Azurite, which checks the signatures of requests. */
@Tag("long")
class AzuriteTest extends StoreContract {
  private static StorageEmulator emulator;

  private final String url =
      "https://account.blob.core.windows.net/backups/" + UUID.randomUUID() + "/a%20b+c/";

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    emulator = StorageEmulator.azure(dir).orElse(null);
    assumeTrue(emulator != null, StorageEmulator.MISSING);
  }

  @AfterAll
  static void stop() {
    if (emulator != null) {
      emulator.close();
    }
  }

  @Override
  protected Store open() throws E2dException {
    return with("AZURE_STORAGE_CONNECTION_STRING", emulator.connectionString());
  }

  private Store with(String variable, String secret) throws E2dException {
    Map<String, String> environment =
        FakeAzure.environment(emulator.url().substring("http://".length()));
    environment.put(variable, secret);
    return new AzureStorage(environment, Duration.ofSeconds(45)).open(url);
  }

  @Test
  void aSharedAccessSignatureServesForEverything() throws Exception {
    try (Store store = with("AZURE_STORAGE_SAS_TOKEN", "?" + StorageEmulator.signature());
        Upload upload = store.write("a")) {
      upload.stream().write(new byte[5 << 20]);
      upload.complete(Condition.ABSENT);
      StoredObject copy = store.copy("a", "b", Condition.ABSENT);
      store.delete("a");
      assertEquals(List.of(copy), store.list(""));
    }
  }

  @ParameterizedTest
  @CsvSource({"AZURE_STORAGE_KEY, hiddenAA", "AZURE_STORAGE_SAS_TOKEN, sv=2021-12-02&sig=hidden"})
  void aWrongSecretIsRefusedAndNotRepeated(String variable, String secret) throws Exception {
    try (Store store = with(variable, secret)) {
      E2dException e = assertThrows(E2dException.class, () -> store.find("a"));
      assertEquals(ErrorCode.STORAGE_UNUSABLE, e.code());
      assertFalse(e.getMessage().contains("hidden"), e.getMessage());
    }
  }

  @Test
  void diagnosticsNeedNoFurtherPermission() throws Exception {
    try (Store store = with("AZURE_STORAGE_SAS_TOKEN", StorageEmulator.signature())) {
      List<String> names = List.of(store.newest(), store.newest() + ".history/1", "z");
      for (String name : names) {
        try (Upload upload = store.write(name)) {
          upload.complete(Condition.ABSENT);
        }
      }
      StoreDiagnostics diagnostics = store.diagnostics().orElseThrow();
      assertEquals(names, diagnostics.listInPages("", 2));
      assertEquals(Optional.empty(), diagnostics.billing());
      assertEquals(List.of(), diagnostics.lifecycleWarnings());
    }
  }
}
