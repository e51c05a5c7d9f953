package sh.crit.e2d.itests.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.test.WithEtcd;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Programs of others that use e2db: alone, with the next Netty, and in Spring Boot. Each has its
 * own versions, and only the artifacts that {@code mvnw install} installs.
 */
@Tag("long")
@Slots(Slots.CPU)
class LibraryIT {
  private static final Path PROGRAMS =
      Script.root().resolve("itests/e2d.itests.build/src/test/consumer");

  /** The class of tests of each program. */
  private static final Map<String, String> TESTS =
      Map.of("plain", "UsersTest", "netty-4.2", "UsersTest", "spring-boot", "ApplicationTest");

  @TempDir Path directory;

  private Path programs;
  private LocalRepository local;

  @BeforeEach
  void install() throws IOException {
    programs = directory.resolve("programs");
    copy(PROGRAMS, programs);
    local = new LocalRepository(directory.resolve("local"));
    local.installPom("e2d", "");
    local.installPom("e2d.bundles", "bundles");
    local.install("e2d.db", E2db.class);
    local.install("e2d.db.test", WithEtcd.class);
  }

  @AfterEach
  void close() throws IOException {
    local.close();
  }

  @Test
  void programsOfOthersUseItWithMaven() throws Exception {
    BuildRun run =
        BuildRun.maven(
            programs,
            local.directory(),
            List.of(
                "-De2d.version=" + LocalRepository.VERSION,
                "-De2d.etcd.dir=" + System.getProperty("e2d.etcd.dir")));

    assertAllPassed(run, "target/surefire-reports");
  }

  @Test
  void connectNamesTheLibrariesThatSpringBootHasDowngraded() throws Exception {
    BuildRun run =
        BuildRun.maven(
            programs.resolve("spring-boot"),
            local.directory(),
            List.of(
                "-Djackson-bom.version=2.15.4",
                "-Dnetty.version=4.1.51.Final",
                "-De2d.version=" + LocalRepository.VERSION,
                "-De2d.etcd.dir=" + System.getProperty("e2d.etcd.dir")));

    assertTrue(run.said().contains("jackson-core) 2.16.0 or later"), run.said());
    assertTrue(run.said().contains("netty-bom) 4.1.52.Final or later"), run.said());
  }

  @Test
  void programsOfOthersUseItWithGradle() throws Exception {
    Optional<Path> gradle = BuildRun.findGradle();
    assumeTrue(gradle.isPresent(), "there is no gradle on PATH; name one by -De2d.gradle=FILE");

    BuildRun run =
        BuildRun.gradle(
            gradle.orElseThrow(),
            programs,
            local.directory(),
            List.of("-Pe2dVersion=" + LocalRepository.VERSION));

    assertAllPassed(run, "build/test-results/test");
  }

  private void assertAllPassed(BuildRun run, String reports) throws IOException {
    assertEquals(0, run.code(), run.said());
    for (var test : TESTS.entrySet()) {
      Path report =
          programs.resolve(
              "%s/%s/TEST-com.example.%s.xml".formatted(test.getKey(), reports, test.getValue()));
      String results = Files.readString(report);
      assertTrue(results.contains(" tests=\"2\"") && results.contains(" skipped=\"0\""), results);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  @Test
  void hasNothingOfOsgiOrTheShell() throws Exception {
    try (JarFile jar = new JarFile(LocalRepository.jarOf(E2db.class).toFile())) {
      assertEquals(
          "sh.crit.e2d.db",
          jar.getManifest().getMainAttributes().getValue("Automatic-Module-Name"));
      assertEquals(
          List.of(),
          jar.getManifest().getMainAttributes().keySet().stream()
              .map(Object::toString)
              .filter(name -> name.matches("Bundle-.*|.*-Package|.*-Capability"))
              .toList());
      assertEquals(
          List.of(),
          jar.stream()
              .map(Object::toString)
              .filter(name -> name.startsWith("OSGI-INF") || name.contains("gogo"))
              .toList());
    }
  }
}
