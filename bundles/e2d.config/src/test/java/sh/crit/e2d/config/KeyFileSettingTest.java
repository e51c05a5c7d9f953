package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.files.BackupKeyFile;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;
import sh.crit.e2d.config.internal.model.Exporter;
import sh.crit.e2d.config.internal.model.LiveUpdate;
import sh.crit.e2d.config.internal.values.RememberedSettings;

class KeyFileSettingTest {
  private static final String KEY = BackupKeyFile.format(List.of(BackupKeyFile.generate()));

  @TempDir Path dir;
  private Path keyFile;

  @BeforeEach
  void writeKey() throws IOException {
    keyFile = dir.resolve("backup.key");
    DurableFile.replace(keyFile, KEY);
  }

  private String file(String keys) {
    return "apiVersion: e2d.crit.sh/v1beta1\ndataDir: %s\nsnapshot: {file: /b/k, %s}\n"
        .formatted(dir.resolve("data"), keys.replace("FILE", keyFile.toString()));
  }

  private String refusal(String keys) {
    List<String> problems = Loading.problems(file(keys), Map.of());
    assertEquals(1, problems.size(), problems.toString());
    return problems.getFirst();
  }

  @Test
  void itTurnsEncryptionOnWithoutTlsOrARestart() {
    LiveUpdate update =
        LiveUpdate.of(Loading.valid(file("interval: 1m")), Loading.valid(file("keyFile: FILE")));
    assertEquals(List.of(), update.waiting());
    Map<String, Object> properties =
        ConfigAdminProperties.of(update.inForce()).get("sh.crit.e2d.snapshot");
    assertEquals(true, properties.get("encryption"));
    assertEquals(keyFile.toString(), properties.get("keyFile"));
  }

  @Test
  void theNodeRemembersThatItEncrypts() throws IOException {
    NodeMemory memory = new NodeMemory(dir.resolve("data"), List.of());
    new RememberedSettings(memory).keep(Loading.loaded(file("keyFile: FILE"), Map.of()));
    assertEquals(Optional.of("true"), memory.encryption().recall());
  }

  @Test
  void aBadFileIsRefusedInOneLine() throws IOException {
    Files.writeString(keyFile, "c2hvcnQ=");
    assertTrue(refusal("keyFile: FILE").contains("is too short"));
    Files.delete(keyFile);
    assertTrue(refusal("keyFile: FILE").contains("does not exist"));
  }

  @Test
  void aNodeWithDataStartsWithoutIt() throws IOException {
    Files.createDirectories(dir.resolve("data/member"));
    Files.delete(keyFile);
    LoadResult.Loaded loaded = Loading.loaded(file("keyFile: FILE"), Map.of());
    assertTrue(loaded.configuration().get(Keys.SNAPSHOT_ENCRYPTION));
  }

  @Test
  void aKeyInPlaceOfThePathIsNotRepeated() {
    String message = refusal("keyFile: '" + KEY.strip() + "'");
    assertTrue(message.contains("looks like a key") && !message.contains(KEY.strip()), message);
  }

  @Test
  void theFormatE2dNeedsTheCaKey() {
    assertTrue(refusal("keyFile: FILE, format: e2d").contains("e2d encrypts only with tls.caKey"));
  }

  @Test
  void aRecoveryBundleCarriesIt() throws Exception {
    LoadResult.Loaded loaded = Loading.loaded(file("keyFile: FILE"), Map.of());
    var export = Exporter.export(loaded, loaded.configuration());
    assertEquals(Map.of("backup.key", keyFile), export.files());
    Relocation.Place place =
        new Relocation.Place(Optional.empty(), Optional.empty(), dir.resolve("new"), dir, "/b/k");
    Configuration moved = Relocation.check(Relocation.of(export.document()).to(place).document());
    assertEquals(Optional.of(keyFile), moved.get(Keys.SNAPSHOT_KEY_FILE));
    assertTrue(moved.get(Keys.SNAPSHOT_ENCRYPTION));
  }

  @Test
  void theKeyFlagTakesBothKindsAndIgnoresALostFileOfTheOther() throws Exception {
    Map<String, Object> withKeyFile = withFlag(keyFile, file("") + "tls: {caKey: /lost/ca.key}\n");
    assertEquals(
        List.of(keyFile.toString(), ""),
        List.of(withKeyFile.get("keyFile"), withKeyFile.get("caKey")));
    Path pem = Files.writeString(dir.resolve("ca.key"), "-----BEGIN PRIVATE KEY-----\n");
    Map<String, Object> withCaKey = withFlag(pem, file("keyFile: /lost/backup.key"));
    assertEquals(
        List.of("", pem.toString()), List.of(withCaKey.get("keyFile"), withCaKey.get("caKey")));
  }

  private Map<String, Object> withFlag(Path key, String yaml) throws Exception {
    return new StoreAccess(
            new ConfigurationSource.StandardInput(yaml), Optional.empty(), Optional.of(key))
        .properties(dir, Map.of(), PluginSettings.in(dir.resolve("plugins")))
        .get("sh.crit.e2d.snapshot");
  }
}
