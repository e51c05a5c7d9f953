package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.config.internal.schema.SchemaVersion;

/** Every value is shown with its origin. */
class SettingTest {
  @TempDir Path dir;

  private Map<String, Setting> settings(String yaml, Map<String, String> environment)
      throws Exception {
    Path file = Files.writeString(dir.resolve("e2d.yaml"), yaml);
    LoadResult result =
        new ConfigurationLoader(Set.of()).load(new ConfigurationSource.File(file), environment);
    return Setting.of((LoadResult.Loaded) result).stream()
        .collect(Collectors.toMap(Setting::key, Function.identity()));
  }

  @Test
  void showsEveryKeyWithItsOrigin() throws Exception {
    Map<String, Setting> all =
        settings(
            """
            host: 10.0.0.1
            healthCheckInterval: 90s
            snapshot:
              file: file:///var/backups/x
              compression: true
            """,
            Map.of("E2D_CLIENT_ADDR", "10.0.0.1:4001", "E2D_WEB_ADDR", "127.0.0.1"));

    assertEquals(
        Keys.all().stream().map(SchemaVersion.V1ALPHA1::nameOf).collect(Collectors.toSet()),
        all.keySet());
    Path file = dir.resolve("e2d.yaml");
    assertEquals(new Setting("host", "10.0.0.1", file + ":1"), all.get("host"));
    assertEquals(
        new Setting("healthCheckInterval", "1m30s", file + ":2"), all.get("healthCheckInterval"));
    assertEquals(
        new Setting("snapshot.compression", "gzip", file + ":5"), all.get("snapshot.compression"));
    assertEquals(
        new Setting("clientAddr", "10.0.0.1:4001", "environment E2D_CLIENT_ADDR"),
        all.get("clientAddr"));
    assertEquals(
        new Setting("webAddr", "127.0.0.1:7981", "environment E2D_WEB_ADDR"), all.get("webAddr"));
    assertEquals(new Setting("dataDir", "/var/lib/etcd", "default"), all.get("dataDir"));
    assertEquals(
        new Setting("snapshot.deltaInterval", "10s", "default"), all.get("snapshot.deltaInterval"));
    assertEquals("", all.get("caKey").value());
  }

  @Test
  void hidesTokenAndPassword() throws Exception {
    Map<String, Setting> all =
        settings(
            "clusterToken: hush\n", Map.of("E2D_ETCD_USER", "node", "E2D_ETCD_PASSWORD", "hush"));
    assertFalse(List.copyOf(all.values()).toString().contains("hush"));
    assertEquals("(not shown)", all.get("clusterToken").value());
    assertEquals("(not shown)", all.get("etcd.password").value());
    assertEquals("node", all.get("etcd.user").value());
  }
}
