package sh.crit.e2d.cloud.azure.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoreDiagnostics.Billing;
import sh.crit.e2d.spi.storage.Upload;

class BlobDiagnosticsTest {
  private final FakeAzure cloud = new FakeAzure();
  private final AzureStorage storage = new AzureStorage(cloud.environment(), Duration.ofSeconds(9));
  private final Store store = storage.open("https://account.blob.core.windows.net/backups/prod/db");
  private final StoreDiagnostics diagnostics = store.diagnostics().orElseThrow();

  BlobDiagnosticsTest() throws Exception {}

  @AfterEach
  void end() {
    store.close();
    storage.close();
    cloud.close();
  }

  private void write(String... names) throws Exception {
    for (String name : names) {
      try (Upload upload = store.write(name)) {
        upload.complete(Condition.NONE);
      }
    }
  }

  @Test
  void aPlainAccountHasNoFindings() throws Exception {
    write("db", "db", "db.history/1");
    assertEquals(Optional.empty(), diagnostics.billing());
    assertEquals(List.of(), diagnostics.lifecycleWarnings());
  }

  @Test
  void reportsTheLongerOfSoftDeleteAndMinimumStorage() throws Exception {
    cloud.softDeleteDays = 7;
    write("db.check-1");
    store.delete("db.check-1");
    assertEquals(
        Optional.of(new Billing(Duration.ofDays(7), "soft delete")), diagnostics.billing());
    cloud.tier = "Cool";
    write("db");
    assertEquals(Duration.ofDays(30), diagnostics.billing().orElseThrow().time());
  }

  @Test
  void reportsHowLongOldVersionsHaveBeenKept() throws Exception {
    cloud.versioning = true;
    StoreDiagnostics later =
        new BlobDiagnostics(
            (BlobContainer) store,
            InstantSource.offset(InstantSource.system(), Duration.ofDays(40)));
    write("db", "db.history/1");
    assertEquals(Optional.empty(), later.billing());
    write("db");
    assertEquals(40, later.billing().orElseThrow().time().toDays());
  }

  @Test
  void warnsOfArchivedBackupsOnly() throws Exception {
    cloud.tier = "Archive";
    write("db.other");
    assertEquals(List.of(), diagnostics.lifecycleWarnings());
    write("db.history/1");
    assertTrue(diagnostics.lifecycleWarnings().get(0).detail().contains("archive tier"));
  }

  @Test
  void anUnsupportedOptionIsNoErrorButDeniedAccessIs() throws Exception {
    write("db");
    cloud.api.fault = (request, usual) -> FakeAzure.error(400, "InvalidQueryParameterValue");
    assertEquals(Optional.empty(), diagnostics.billing());
    cloud.api.fault = (request, usual) -> FakeAzure.error(403, "AuthorizationFailure");
    assertThrows(E2dException.class, diagnostics::billing);
  }
}
