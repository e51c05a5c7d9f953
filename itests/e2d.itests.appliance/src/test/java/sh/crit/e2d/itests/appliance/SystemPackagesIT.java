package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;

/** The files of a system service. {@code itests/checks/packages} runs it under systemd. */
@Tag("long")
class SystemPackagesIT {
  private static final Path TOP = Distribution.sources();

  @TempDir Path dir;

  @Test
  void anUpgradeReplacesAvailablePluginsAndKeepsOthers() throws IOException {
    List<String> install =
        List.of(Distribution.home().resolve("install").toString(), "--root", dir.toString());
    Commands.attempt(install).orFail();
    Path plugins = dir.resolve("usr/lib/e2d/plugins");
    Path own = Files.writeString(plugins.resolve("own.jar"), "kept");
    Path shipped = Files.writeString(plugins.resolve("available/e2d.cloud.google.jar"), "older");

    Commands.attempt(install).orFail();

    assertEquals("kept", Files.readString(own));
    assertEquals(
        -1,
        Files.mismatch(
            shipped, Distribution.home().resolve("plugins/available/e2d.cloud.google.jar")));
  }

  /** The service has a user of its own, who has to read what root has installed. */
  @Test
  void aStrictMaskOfRootHidesNothingFromTheService() throws IOException {
    String install = Distribution.home().resolve("install").toString();
    Commands.attempt(
            List.of("sh", "-c", "umask 077 && \"$0\" --root \"$1\"", install, dir.toString()))
        .orFail();
    List<String> hidden;
    try (Stream<Path> files = Files.walk(dir.resolve("usr"))) {
      hidden =
          files.filter(file -> !isReadable(file)).map(dir::relativize).map(Path::toString).toList();
    }
    assertEquals(List.of(), hidden);
    assertTrue(isReadable(dir.resolve("etc/e2d.yaml")));
    assertFalse(isReadable(dir.resolve("etc/e2d.conf")));
    assertTrue(Files.isExecutable(dir.resolve("etc/needrestart/restart.d/e2d.service")));
  }

  private static boolean isReadable(Path file) {
    try {
      return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Root makes them, and a plugin is somebody else's program. */
  @Test
  void classArchivesAreMadeWithoutStartingPlugins() throws IOException {
    Path home = Distribution.copy(dir.resolve("home"));
    PluginJar.drop(PluginJar.ending(dir), home.resolve("plugins"), "ending.jar");
    Commands.attempt(List.of(home.resolve("lib/make-archives").toString())).orFail();
  }

  @Test
  void theManPageHasEveryVerb() throws IOException {
    String page =
        Files.readString(TOP.resolve("distribution/src/system/man/e2d.8")).replace("\\-", "-");
    List<String> verbs =
        Commands.attempt(List.of(Distribution.bin("e2d"), "help"))
            .orFail()
            .lines()
            .filter(line -> line.startsWith("  "))
            .flatMap(line -> Stream.of(line.substring(2, 18).strip().split(" ")))
            .toList();
    assertTrue(verbs.contains("status"), verbs.toString());
    for (String verb : verbs) {
      assertTrue(page.contains(verb), "distribution/src/system/man/e2d.8 does not mention " + verb);
    }
  }

  @Test
  void prometheusAcceptsTheAlertRules() throws IOException {
    assumeTrue(there("promtool"), "promtool is not installed");
    Path rules = TOP.resolve("docs/alerts.yml");
    String said =
        Commands.attempt(List.of("promtool", "check", "rules", rules.toString())).orFail();
    long count = Files.readAllLines(rules).stream().filter(l -> l.contains("- alert:")).count();
    assertTrue(said.contains("SUCCESS: " + count + " rules found"), said);
  }

  @Test
  void theArchiveHasNoFilesForOneJavaOnly() {
    assumeTrue(Files.exists(Path.of(Distribution.etcd("3.6"))), "a quick build makes no archive");
    Path archive = Path.of(Distribution.home() + ".tar.gz");
    String names = Commands.attempt(List.of("tar", "-tzf", archive.toString())).orFail();
    assertTrue(names.contains("/lib/make-archives\n"), names);
    assertTrue(names.contains("/install\n"), names);
    assertFalse(names.contains(".jsa"), names);
  }

  private static boolean there(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }
}
