package sh.crit.e2d.snapshot.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings.SnapshotConfig;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.Bench;

class BackupSettingsTest {
  private final Map<String, Object> values =
      new HashMap<>(
          Map.of(
              "url", "file:///b/etcd.snapshot",
              "dataDir", "/var/lib/etcd",
              "clientUrl", "http://127.0.0.1:2379"));

  BackupSettingsTest() {
    values.put("encryptionUndecided", false);
    values.putAll(Map.of("compression", "gzip", "format", "sealed", "encryption", false));
    values.putAll(
        Map.of("intervalMillis", 300_000L, "drillIntervalMillis", 0L, "deltaIntervalMillis", 0L));
    values.putAll(Map.of("keepAllMillis", 3_600_000L, "keepHourlyMillis", 86_400_000L));
    values.put("secondary", "");
    values.putAll(Map.of("keepDailyMillis", 2_592_000_000L, "keepAtLeast", 3));
  }

  private BackupSettings read() throws E2dException {
    return stores().getFirst();
  }

  private List<BackupSettings> stores() throws E2dException {
    return BackupSettings.of(
        (SnapshotConfig)
            Proxy.newProxyInstance(
                SnapshotConfig.class.getClassLoader(),
                new Class<?>[] {SnapshotConfig.class},
                (proxy, method, arguments) ->
                    values.getOrDefault(method.getName(), method.getDefaultValue())),
        Optional.empty(),
        SampleSnapshots.CIPHER);
  }

  private void refused(String key, Object value, String message) {
    Object before = values.put(key, value);
    E2dException thrown = assertThrows(E2dException.class, this::read);
    assertEquals(ErrorCode.BAD_CONFIGURATION, thrown.code());
    assertEquals(message, thrown.getMessage());
    values.put(key, before);
  }

  @Test
  void propertiesBecomeSettings() throws Exception {
    BackupSettings settings = read();

    assertEquals(Duration.ofMinutes(5), settings.interval());
    assertEquals(
        BackupFormat.unpadded(
            BackupFormat.Family.OWN, false, new CompressionSettings(Compression.GZIP, 1)),
        settings.form());
    assertFalse(settings.keys().canEncrypt());
    assertEquals(Duration.ZERO, settings.testRestoreInterval());
    assertEquals(Bench.DEFAULT_RETENTION, settings.retention());
  }

  @Test
  void autoBringsItsOwnDefaults() throws Exception {
    assertEquals(Duration.ZERO, read().keepChanges());
    values.put("intervalAuto", true);
    assertEquals(Duration.ofSeconds(10), read().deltaInterval());
    assertEquals(Duration.ofDays(7), read().keepChanges());
    values.putAll(Map.of("deltaIntervalMillis", 2_000L, "keepChangesMillis", 0L));
    assertEquals(Duration.ofSeconds(2), read().deltaInterval());
    assertEquals(Duration.ZERO, read().keepChanges());
    refused("keepChangesMillis", -2L, "snapshot.keep.changes: '-2 ms' is negative");
    refused(
        "intervalMillis",
        0L,
        "snapshot.interval: 'auto' needs an intervalMillis above 0; omit intervalMillis");
  }

  @Test
  void invalidValuesAreNamed() {
    refused("format", "tar", "snapshot.format: 'tar' must be sealed or e2d");
    refused("compression", "lz4", "snapshot.compression: 'lz4' must be none, gzip or zstd");
    refused("encryption", true, "snapshot.encryption: 'true' needs snapshot.keyFile or caKey");
    refused("intervalMillis", -1L, "snapshot.interval: '-1 ms' is negative");
    refused("deltaIntervalMillis", -1L, "snapshot.deltaInterval: '-1 ms' is negative");
    refused("drillIntervalMillis", -1L, "snapshot drill interval: '-1 ms' is negative");
    refused(
        "keepAtLeast",
        0,
        "snapshot retention: 'as configured' is invalid: at least one backup must be kept, not 0");
    values.put("format", "e2d");
    refused(
        "compression",
        "zstd",
        "snapshot.compression: 'zstd' cannot be read by the Go version of e2d; use gzip with format e2d");
  }

  @Test
  void encryptedBackupsAreCompressedOnlyOnRequest() throws Exception {
    values.put("compressEncrypted", true);
    assertFalse(read().form().padded());
    values.putAll(Map.of("encryption", true, "caKey", "ca.key"));
    assertTrue(read().form().padded());
    values.remove("compressEncrypted");
    assertFalse(read().form().padded());
    assertEquals(CompressionSettings.GZIP_STORED, read().form().packing());
  }
}
