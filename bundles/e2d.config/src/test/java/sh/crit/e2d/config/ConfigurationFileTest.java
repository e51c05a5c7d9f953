package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.internal.edit.EditRequest;
import sh.crit.e2d.config.internal.edit.FileContent;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.spi.command.Call;

/** The user's program writes only what it can answer for, and keeps what the file is. */
class ConfigurationFileTest {
  @TempDir Path dir;
  private Path file;

  @BeforeEach
  void write() throws IOException {
    file = Files.writeString(dir.resolve("e2d.yaml"), "zone: a\n");
  }

  private static List<String> request(Path of, String... pairs) throws E2dException {
    return new EditRequest(
            of, FileContent.read(of).digest(), SettingChange.parse(List.of(pairs), List.of()))
        .words();
  }

  private ConfigurationFile shellOfAnotherUser(Map<String, String> environment) {
    return ConfigurationFile.forShell(
        new ConfigurationSource.File(file), environment, new TypedChanges(), question -> true);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config set zone b name 'c d'",
        "status; e2d:config set -o json zone \"b\" name c\\ d | grep x",
        "# config set zone x name 'c d'\nconfig set zone b \\\n name 'c d' > /tmp/answer"
      })
  void aShellWritesOnlyWhatWasTypedAndOnlyOnce(String lines) throws Exception {
    TypedChanges typed = new TypedChanges();
    typed.add(lines);
    Call.Editor editor =
        ConfigurationFile.forShell(
            new ConfigurationSource.File(file), Map.of(), typed, question -> false);

    assertRefused(editor, request(file, "zone", "x", "name", "c d"), "neither typed");
    assertRefused(editor, request(file, "zone", "b"), "neither typed");
    editor.apply(request(file, "zone", "b", "name", "c d"));
    assertRefused(editor, request(file, "zone", "b", "name", "c d"), "neither typed");
  }

  private void assertRefused(Call.Editor editor, List<String> request, String told)
      throws IOException {
    String before = Files.readString(file);
    String message = assertThrows(E2dException.class, () -> editor.apply(request)).getMessage();
    assertTrue(message.contains(told), message);
    assertEquals(before, Files.readString(file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void keepsTheMarkTheModeAndTheLinkAndLeavesNoCopy(String encoding) throws Exception {
    Path real = Files.write(file, "\ufeffzone: a\r\n".getBytes(Charset.forName(encoding)));
    Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("rw-r-----"));
    Files.writeString(dir.resolve(".e2d.yaml.new-999999999"), "of a command that was killed");
    file = Files.createSymbolicLink(dir.resolve("link"), real);

    shellOfAnotherUser(Map.of()).apply(request(file, "zone", "b"));

    assertArrayEquals(
        "\ufeffzone: b\r\n".getBytes(Charset.forName(encoding)), Files.readAllBytes(real));
    assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(real)));
    assertTrue(Files.isSymbolicLink(file));
    assertEquals(Set.of("e2d.yaml", "link"), Set.of(dir.toFile().list()));
  }

  @Test
  void leavesAnEditAloneThatWasMadeMeanwhile() throws Exception {
    List<String> request = request(file, "zone", "b");
    FileContent read = FileContent.read(file);
    Files.writeString(file, "zone: c\n");

    assertRefused(shellOfAnotherUser(Map.of()), request, "changed by somebody else");
    assertFalse(read.replace("zone: b\n"));
    assertEquals("zone: c\n", Files.readString(file));
  }

  @Test
  void writesNoOtherFileThanItsOwnChoice() throws Exception {
    Path other = Files.writeString(dir.resolve("other"), "zone: a\n");

    assertRefused(
        shellOfAnotherUser(Map.of()), request(other, "zone", "b"), "specify that file with -c");
    assertEquals("zone: a\n", Files.readString(other));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcd.binary",
        "dataDir",
        "alerts.command",
        "tls.caKey",
        "tls.clients.a",
        "etcd.flags.log-outputs"
      })
  void theNodeChoosesNoProgramOrFileForAnotherUser(String key) throws Exception {
    assertRefused(shellOfAnotherUser(Map.of()), request(file, key, "/x"), "outside of this shell");
  }

  @Test
  void aPlainFlagMayComeFromTheShell() throws Exception {
    shellOfAnotherUser(Map.of()).apply(request(file, "etcd.flags.quota-backend-bytes", "8GB"));

    assertTrue(Files.readString(file).contains("quota-backend-bytes: 8GB"));
  }

  @Test
  void aCommandWritesOnlyWhatItsUserHasTyped() throws Exception {
    Call call = new Call("config set", List.of("etcd.binary", "/x"), Map.of());
    Call.Editor editor =
        ConfigurationFile.forCall(new ConfigurationSource.File(file), Map.of(), call);

    assertRefused(editor, request(file, "etcd.binary", "/y"), "etcd.binary");
    editor.apply(request(file, "etcd.binary", "/x"));
    assertTrue(Files.readString(file).contains("binary: /x"));
  }

  @Test
  void namesTheValuesOfTheChartForAReadOnlyFileInAPod() throws Exception {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));

    assertRefused(
        shellOfAnotherUser(Map.of("KUBERNETES_SERVICE_HOST", "set")),
        request(file, "snapshot.file", "s3://b/e", "snapshot.s3.region", "eu", "zone", "b"),
        "change backup.url, backup.s3.region, config.zone in the chart's values");
  }
}
