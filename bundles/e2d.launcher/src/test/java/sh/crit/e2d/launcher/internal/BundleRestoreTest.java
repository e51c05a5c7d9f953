package sh.crit.e2d.launcher.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.RecoveryFiles;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

/** What {@code restore --bundle} does to a machine; the bundle's format has tests of its own. */
class BundleRestoreTest {
  private static final CommandCatalog CATALOG =
      CommandCatalog.ofCommandLine(Declaration.in(CommandHeaders.all()));
  private static final String DOCUMENT =
      """
      apiVersion: e2d.crit.sh/v1beta1
      name: old
      dataDir: %s
      cluster: {size: 3}
      tls: {caCert: pki/ca.crt, caKey: pki/ca.key}
      discovery: {initialPeers: [127.0.0.2]}
      snapshot: {file: s3://old/etcd}
      """;

  @TempDir Path dir;
  private Path config;
  private long free = FreeSpace.UNKNOWN;
  private boolean breaks;

  @BeforeEach
  void install() throws IOException {
    config = Files.createDirectory(dir.resolve("etc")).resolve("e2d.yaml");
    Files.writeString(
        Files.createDirectories(dir.resolve("home/config")).resolve("e2d.yaml"),
        "# shipped\ndataDir: /var/lib/etcd\n");
  }

  private BundleReport restore(String... more) throws E2dException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "restore",
                "--bundle",
                "b",
                "--host",
                "127.0.0.5",
                "--peers",
                "127.0.0.5,127.0.0.6"));
    words.addAll(List.of(more));
    PrintStream none = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    ProcessEnvironment around =
        new ProcessEnvironment(
            InstallLayout.at(dir.resolve("home")),
            dir,
            Map.of("E2D_BUNDLE_PASSPHRASE", "\ufeffsecret\r"),
            InputStream.nullInputStream(),
            none,
            none,
            false,
            false);
    return new BundleRestore(around, new OneBundle(), path -> free)
        .run(CommandParser.parse(CATALOG, words), config);
  }

  private Map<Path, String> machine() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(dir)) {
      for (Path each : all.toList()) {
        files.put(each, Files.isDirectory(each) ? "" : Files.readString(each));
      }
    }
    return files;
  }

  private void assertRefused(String words, String... more) throws IOException {
    Map<Path, String> before = machine();
    String said = assertThrows(E2dException.class, () -> restore(more)).getMessage();
    assertTrue(said.contains(words), said);
    assertEquals(1, said.lines().count(), said);
    assertEquals(before, machine());
  }

  @Test
  void setsAnEmptyMachineUp() throws Exception {
    BundleReport report = restore();

    Path store = dir.resolve("former/e2d/recovered");
    assertEquals(store.resolve("etcd.snapshot").toUri().toString(), report.store());
    assertEquals("backup", Files.readString(store.resolve("object")));
    assertEquals("key", Files.readString(dir.resolve("etc/pki/ca.key")));
    for (Path secret : List.of(config, dir.resolve("etc/pki/ca.key"))) {
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)));
    }
    assertTrue(report.next().get(0).contains("old cluster is gone"));
    assertTrue(report.notes().toString().contains("own.jar"));
    assertRefused("e2d.yaml exists");
    Files.delete(config);
    assertRefused("backups of an earlier restore");
  }

  @Test
  void previousStoreIsKeptOnRequestAndKnownToHaveHadBackups() throws Exception {
    assertEquals("s3://old/etcd", restore("--keep-store", "--data-dir", "new").store());

    assertFalse(Files.exists(dir.resolve("new/e2d/recovered")));
    assertEquals(
        "s3://old/etcd\n", Files.readString(new NodeFiles(dir.resolve("new")).seenBackups()));
  }

  @Test
  void replacesOnlyAConfigurationAsInstalled() throws Exception {
    String installed = "# shipped\ndataDir: " + dir.resolve("service") + "\n";
    Files.writeString(config, installed + "name: mine\n");
    assertRefused("is not overwritten");

    Files.writeString(config, installed);
    BundleReport report = restore();

    assertEquals(dir.resolve("service").toString(), report.dataDir());
    assertTrue(report.notes().get(0).contains("has been replaced"));
  }

  @Test
  void leavesDataOfAMemberAlone() throws Exception {
    Files.createDirectories(dir.resolve("former/member"));
    assertRefused("has a member's data");

    Files.writeString(config, "# shipped\ndataDir: " + dir.resolve("former") + "\n");
    assertRefused("has a member's data", "--data-dir", "other");

    Files.writeString(config, "# shipped\ndataDir: " + dir.resolve("former") + " # the disk\n");
    assertRefused("has a member's data", "--data-dir", "other");
  }

  @Test
  void leavesOtherKeysAlone() throws Exception {
    Path key =
        Files.writeString(
            Files.createDirectory(dir.resolve("etc/pki")).resolve("ca.key"), "another");
    assertRefused("ca.key differs");

    Files.writeString(key, "key");
    assertEquals(50, restore().revision());
  }

  @Test
  void theUserOfTheServiceReadsTheConfigurationAndCannotChangeIt() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    Path data = Files.createDirectory(dir.resolve("former"));
    Files.setAttribute(data, "unix:uid", 65534);
    Files.setAttribute(data, "unix:gid", 65534);
    config = dir.resolve("etc/new/e2d.yaml");

    restore();

    assertEquals("0:65534 rw-r-----", access(config));
    assertEquals("0:65534 rwxr-x---", access(config.getParent()));
    assertEquals("65534:65534 rw-------", access(config.resolveSibling("pki/ca.key")));
    assertEquals("65534:65534 rwx------", access(data.resolve("e2d/recovered")));
    assertEquals(65534, Files.getAttribute(data.resolve("e2d/recovered/object"), "unix:uid"));
  }

  private static String access(Path file) throws IOException {
    return "%s:%s %s"
        .formatted(
            Files.getAttribute(file, "unix:uid"),
            Files.getAttribute(file, "unix:gid"),
            PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @ParameterizedTest
  @CsvSource({
    "former/e2d, other",
    "former/e2d/backups.seen, other/file",
    "former/e2d/appliance.lock, other/file",
    "etc/pki/ca.key, other/file"
  })
  void followsNoLinkInTheDirectoriesOfTheService(String link, String target) throws Exception {
    Files.writeString(Files.createDirectory(dir.resolve("other")).resolve("file"), "key");
    Files.createDirectories(dir.resolve(link).getParent());
    Files.createSymbolicLink(dir.resolve(link), dir.resolve(target));

    assertRefused(dir.resolve(link) + " is a symbolic link");
  }

  @Test
  void theDataDirectoryItselfMayBeALinkButNotAnotherUsers() throws Exception {
    Path link = dir.resolve("former");
    Files.createSymbolicLink(link, Files.createDirectory(dir.resolve("disk")));
    if (System.getProperty("user.name").equals("root")) {
      Files.setAttribute(link, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);
      assertRefused(link + " is a symbolic link");
      Files.setAttribute(link, "unix:uid", 0, LinkOption.NOFOLLOW_LINKS);
    }

    restore();

    assertEquals("backup", Files.readString(dir.resolve("disk/e2d/recovered/object")));
  }

  @Test
  void takesAllBackAfterAFailure() throws Exception {
    assertRefused("host: ", "--host", "http://x/");
    breaks = true;
    assertRefused("the disk is full");
    free = 10;
    assertRefused("not enough free space");
  }

  private final class OneBundle implements RecoveryFiles {
    @Override
    public String passphrase(Path file) {
      throw new AssertionError("the variable has it");
    }

    @Override
    public Contents read(Path bundle, String passphrase) {
      assertEquals("secret", passphrase);
      return new Contents(
          new Description(
              1, "now", "old", "c1", "id", "then", 50, 100, Map.of(), Map.of("own.jar", "1")),
          DOCUMENT.formatted(dir.resolve("former")),
          Map.of("ca.crt", "certificate".getBytes(UTF_8), "ca.key", "key".getBytes(UTF_8)),
          6);
    }

    @Override
    public Contents unpack(Path bundle, String passphrase, Path directory) throws E2dException {
      assertDoesNotThrow(() -> Files.writeString(directory.resolve("object"), "backup"));
      if (breaks) {
        throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "test", "", "the disk is full");
      }
      return read(bundle, passphrase);
    }
  }
}
