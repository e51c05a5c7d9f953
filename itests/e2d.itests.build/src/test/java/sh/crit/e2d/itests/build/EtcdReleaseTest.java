package sh.crit.e2d.itests.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.build.Script.Outcome;

/** Runs fetch-etcd without apt and Go, against a directory that is laid out as etcd's releases. */
class EtcdReleaseTest {
  private static final String ARCHIVE = "etcd-v3.6.1-linux-amd64.tar.gz";

  @TempDir Path directory;
  private Script script;
  private Path release;

  @BeforeEach
  void makeMirror() throws Exception {
    Path mirror = directory.resolve("mirror");
    release = mirror.resolve("v3.6.1");
    script = new Script(directory).program("uname", "echo x86_64");
    script.with("E2D_ETCD_MIRROR", mirror.toUri().toString());
    FakeApt.etcd(release.resolve("etcd-v3.6.1-linux-amd64"), "3.6.1");
    FakeApt.etcd(release.resolve("etcd-v3.6.1-linux-arm64"), "3.6.1");
    Path pack = directory.resolve("pack");
    Script.executable(
        pack,
        "cd " + release,
        "for name in *; do tar -czf $name.tar.gz $name; done",
        "sha256sum *.tar.gz > SHA256SUMS");
    assertEquals(0, script.run(pack.toString()).code());
  }

  @Test
  void takesTheReleaseFromAMirror() throws Exception {
    Outcome run = fetch("amd64");
    assertEquals(0, run.code(), run.err());
    assertTrue(Files.isExecutable(Path.of(run.lastLine(), "etcdutl")));
  }

  @Test
  void withoutAMirrorAsksForTheOfficialRelease() throws Exception {
    script.with("E2D_ETCD_MIRROR", "");
    script.program(
        "curl",
        "shift $(($# - 2))",
        "cp " + release + "/${2#https://github.com/etcd-io/etcd/releases/download/v3.6.1/} $1");
    Outcome run = fetch("amd64");
    assertEquals(0, run.code(), run.err());
  }

  @Test
  void aWrongChecksumIsNotHiddenByAnotherEtcd() throws Exception {
    FakeApt.etcd(directory.resolve("bin"), "3.6.1");
    Files.write(release.resolve(ARCHIVE), new byte[1], StandardOpenOption.APPEND);
    assertRefused("amd64", "but SHA256SUMS lists");
  }

  @Test
  void refusesAnArchiveWithoutAChecksum() throws Exception {
    Files.writeString(release.resolve("SHA256SUMS"), "<html>Log in</html>");
    assertRefused("amd64", "has no checksum for " + ARCHIVE);
  }

  @Test
  void namesAFileThatTheMirrorLacks() throws Exception {
    Files.delete(release.resolve(ARCHIVE));
    assertRefused("amd64", "cannot download " + release.toUri() + ARCHIVE);
  }

  @Test
  void refusesBinariesForAnotherArchitecture() throws Exception {
    assertRefused("arm64", "is not a working etcd 3.6.1 for arm64");
  }

  private void assertRefused(String architecture, String cause) throws Exception {
    Outcome run = fetch(architecture);
    assertEquals(1, run.code(), run.err());
    assertEquals(1, run.err().lines().count(), run.err());
    assertTrue(run.err().contains(cause) && run.err().contains("E2D_ETCD_MIRROR"), run.err());
    assertFalse(Files.exists(directory.resolve("etcd")));
    try (Stream<Path> cached = Files.walk(directory.resolve("home"))) {
      assertEquals(List.of(), cached.filter(Files::isRegularFile).toList());
    }
  }

  private Outcome fetch(String architecture) throws Exception {
    String destination = directory.resolve("etcd").toString();
    return script.run(
        "distribution/fetch-etcd",
        "--version",
        "3.6.1",
        "--arch",
        architecture,
        "--dest",
        destination);
  }
}
