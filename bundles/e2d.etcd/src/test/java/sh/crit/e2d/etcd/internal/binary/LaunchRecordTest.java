package sh.crit.e2d.etcd.internal.binary;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.etcd.process.BinaryManager.Difference;
import sh.crit.e2d.internal.files.ProcessRecord;

class LaunchRecordTest {
  private static final List<String> TLS = List.of("--cert-file=/a", "--key-file=/b");
  private static final long SELF = ProcessHandle.current().pid();

  @TempDir Path dir;
  private Path file;

  @BeforeEach
  void namesTheReplacedFile() {
    file = dir.resolve("etcd.launch");
  }

  private static LaunchRecord record(
      String configured, String identity, List<String> trust, List<String> flags) {
    EtcdVersion version = new EtcdVersion(3, 5, "3.5.30");
    EtcdBinary binary = new EtcdBinary(Path.of("/bin", identity), identity, version);
    return new LaunchRecord(configured, binary, trust, flags);
  }

  @Test
  void separatesChangesOfConfigurationAndFiles() {
    List<String> trust = List.of("x");
    LaunchRecord running = record("", "one", trust, TLS);

    assertEquals(Difference.NONE, running.differenceTo(running));
    assertEquals(
        List.of("etcd.binary: /bin/two instead of /bin/one"),
        running.differenceTo(record("/bin/two", "two", trust, TLS)).wanted());
    Difference found = running.differenceTo(record("", "two", trust, TLS));
    assertEquals(List.of(), found.wanted());
    assertEquals(1, found.found().size());
    assertEquals(
        List.of("caCert: the CAs have changed since etcd started"),
        running.differenceTo(record("", "one", List.of("y"), TLS)).wanted());
    assertEquals(
        List.of("with --cert-file=/c", "without --key-file=/b"),
        running.differenceTo(record("", "one", trust, List.of("--cert-file=/c"))).wanted());
  }

  @Test
  void removingTheBinaryAsksForNoOtherMinorVersion() {
    EtcdBinary old =
        new EtcdBinary(
            Path.of("/bin/old"), "old", EtcdVersion.find("etcd Version: 3.4.23").orElseThrow());
    LaunchRecord running = new LaunchRecord("/bin/old", old, List.of(), TLS);
    LaunchRecord bundled = record("", "two", List.of(), TLS);

    assertEquals(List.of(), running.differenceTo(bundled).wanted());
    assertEquals(
        1, record("/bin/one", "one", List.of(), TLS).differenceTo(bundled).wanted().size());
  }

  /**
   * The format of the first release. Both versions read and write it, whichever adopts the other's
   * etcd.
   */
  @Test
  void isCompatibleWithTheFirstRelease() throws Exception {
    String process = SELF + " " + ProcessRecord.of(SELF).orElseThrow().started();
    List<String> lines =
        List.of(
            process,
            "/opt/etcd",
            "/bin/one",
            "one",
            "etcd Version: 3.5.30",
            "x authority",
            "--cert-file=/a",
            "--key-file=/b");
    LaunchRecord record = record("/opt/etcd", "one", List.of("x", "authority"), TLS);

    Files.write(file, lines);
    assertEquals(Optional.of(record), LaunchRecord.read(file, SELF));
    assertEquals(
        Optional.empty(),
        LaunchRecord.read(file, ProcessHandle.current().parent().orElseThrow().pid()));
    assertEquals(Optional.of(record), LaunchRecord.last(file));
    record.write(file, SELF);
    assertEquals(lines, Files.readAllLines(file));

    List<String> plain = List.of(process, "", "/bin/one", "one", "etcd Version: 3.5.30", "");
    Files.write(file, plain);
    LaunchRecord.last(file).orElseThrow().write(file, SELF);
    assertEquals(plain, Files.readAllLines(file));
  }

  /** Early e2d processes recorded only the digest of the file. */
  @Test
  void ignoresAnUnchangedCaFile() {
    LaunchRecord early = record("", "one", List.of("x"), TLS);

    assertEquals(
        Difference.NONE, early.differenceTo(record("", "one", List.of("x", "authority"), TLS)));
  }
}
