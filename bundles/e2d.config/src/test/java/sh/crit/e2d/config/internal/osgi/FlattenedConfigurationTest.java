package sh.crit.e2d.config.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.Loading;

class FlattenedConfigurationTest {
  private static final Configuration FULL =
      Loading.valid(
          """
          apiVersion: e2d.crit.sh/v1beta1
          dataDir: /data
          cluster: {size: 3, recovery: manual}
          listen: {web: ':7981'}
          discovery: {initialPeers: ['a:1', '[fe80::1]:2'], matches: {b: x, a: y}}
          etcd: {flags: {max-txn-ops: 256, auto-compaction-mode: periodic}}
          snapshot:
            {file: 's3://bucket/key', interval: 90s, deltaInterval: 0, s3: {endpoint: 'https://s3:9000'}}
          """);

  @Test
  void restoresEveryConfiguration() {
    Configuration defaults = Loading.valid("");

    assertEquals(FULL, FlattenedConfiguration.read(FlattenedConfiguration.of(FULL), defaults));
    assertEquals(defaults, FlattenedConfiguration.read(FlattenedConfiguration.of(defaults), FULL));
  }

  private static List<Object> section(Configuration of, String prefix) {
    return Keys.all().stream()
        .filter(key -> key.fullName().startsWith(prefix))
        .map(of.values()::get)
        .toList();
  }

  /** The file has what a released version of the bundle stores for the same configuration. */
  @Test
  void releasedVersionsFindTheirValues() throws IOException {
    Map<String, Object> texts = FlattenedConfiguration.of(FULL);
    for (String line : Files.readAllLines(Path.of("src/test/resources/handover.txt"))) {
      String path = line.substring(0, line.indexOf('='));
      assertEquals(line, path + "=" + texts.get(path));
    }
  }

  /** As after an update or a downgrade of the bundle. */
  @Test
  void unknownValuesHaveTheirDefault() {
    Map<String, Object> texts = FlattenedConfiguration.of(FULL);
    texts.put("/recovery", "BY_LOT");
    texts.keySet().removeIf(path -> path.startsWith("/snapshot") || path.startsWith("/webAddress"));
    Configuration defaults = Loading.valid("");

    Configuration read = FlattenedConfiguration.read(texts, defaults);

    assertEquals(section(FULL, "discovery."), section(read, "discovery."));
    assertEquals(defaults.get(Keys.RECOVERY), read.get(Keys.RECOVERY));
    assertEquals(section(defaults, "snapshot."), section(read, "snapshot."));
    assertEquals(
        defaults.get(Keys.LISTEN_WEB).configured(), read.get(Keys.LISTEN_WEB).configured());
  }
}
