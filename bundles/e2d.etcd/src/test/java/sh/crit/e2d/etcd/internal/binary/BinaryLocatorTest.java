package sh.crit.e2d.etcd.internal.binary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileIdentity;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;

class BinaryLocatorTest {
  @TempDir Path dir;

  private EtcdBinary locate(Path configured) throws E2dException {
    return new BinaryLocator(
            Optional.of(configured), Optional.empty(), SearchPath.parse("/usr/bin:/bin"), record())
        .locate();
  }

  private Path script(String... lines) throws IOException {
    Path file = dir.resolve("script");
    Files.writeString(file, "#!/bin/sh\n" + String.join("\n", lines) + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    return file;
  }

  @Test
  void findsARealEtcd() throws Exception {
    EtcdBinary found = locate(EtcdBinaries.provided().etcd());

    assertEquals(EtcdBinaries.provided().etcd(), found.path());
    assertTrue(found.version().atLeast(3, 4));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "exit 1                          | is not etcd: with --version it printed nothing and exited with code 1",
        "echo; echo cat 9.1; echo more   | is not etcd: with --version it printed 'cat 9.1' and exited with code 0",
        "echo 'etcd Version: newest'     | is not etcd: with --version it printed 'etcd"
            + " Version: newest' and exited with code 0",
        "echo etcd Version: 99999999999.1.1 | is not etcd: with --version it printed 'etcd"
            + " Version: 99999999999.1.1' and exited with code 0",
        "printf 'a\\033[2Jb\\n"
            + "'          | is not etcd: with --version it printed 'a?[2Jb' and exited with code"
            + " 0",
        "exec yes                        | is not etcd: with --version it printed 'y' and did not exit",
        "echo etcd Version: 3.3.27       | is etcd 3.3.27"
      })
  void explainsWhyAFileIsNotEtcd(String line, String wrong) throws Exception {
    Path script = script(line);

    E2dException refusal = assertThrows(E2dException.class, () -> locate(script));

    assertEquals(ErrorCode.ETCD_MISSING, refusal.code());
    assertEquals(
        "etcd.binary: " + script + " " + wrong + "; specify an etcd binary, 3.4 or newer",
        refusal.getMessage());
  }

  @Test
  void aFileThatCannotBeExecutedIsNamed() throws Exception {
    Path script = script();
    Files.writeString(script, "\177ELF, and then nothing that a machine understands");

    E2dException refusal = assertThrows(E2dException.class, () -> locate(script));

    assertEquals(ErrorCode.ETCD_MISSING, refusal.code());
    assertTrue(refusal.getMessage().startsWith("etcd.binary: " + script), refusal.getMessage());
    assertEquals(1, refusal.getMessage().lines().count());
  }

  @Test
  void aBinaryThatNeverEndsIsKilledAfterATimeout() throws Exception {
    Path pid = dir.resolve("pid");
    Path script = script("echo $$ > " + pid, "echo hello", "exec sleep 600");

    VersionQuery.Answer answer = VersionQuery.ask(script, Duration.ofSeconds(4));

    assertFalse(answer.ended());
    assertEquals("hello\n", answer.text());
    long process = Long.parseLong(Files.readString(pid).strip());
    ProcessHandle.of(process).ifPresent(handle -> handle.onExit().join());
  }

  @Test
  void aGrandchildThatHoldsTheOutputOpenIsNotWaitedFor() throws Exception {
    Path pid = dir.resolve("pid");
    Path script = script("sleep 600 &", "echo $! > " + pid, "echo etcd Version: 3.5.1");

    VersionQuery.Answer answer = VersionQuery.ask(script, Duration.ofMinutes(5));

    assertEquals("etcd Version: 3.5.1\n", answer.text());
    ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
        .ifPresent(ProcessHandle::destroyForcibly);
  }

  @Test
  void namesTheSearchedPlacesWhenThereIsNoEtcd() {
    BinaryLocator locator =
        new BinaryLocator(Optional.empty(), Optional.of(dir), new SearchPath(List.of()), record());

    E2dException refusal = assertThrows(E2dException.class, locator::locate);

    assertEquals(
        "no etcd found in "
            + dir.resolve("etcd")
            + " nor on PATH; install one, or set etcd.binary to its path",
        refusal.getMessage());
  }

  /** Records that the file ran last, with a version that only the record has. */
  private void record(Path binary, String version) throws IOException {
    EtcdVersion told = EtcdVersion.find("etcd Version: " + version).orElseThrow();
    new LaunchRecord(
            "", new EtcdBinary(binary, FileIdentity.of(binary), told), List.of(), List.of())
        .write(record(), ProcessHandle.current().pid());
  }

  private Path record() {
    return dir.resolve("launch");
  }

  private Path copy() throws IOException {
    Path copy = dir.resolve("etcd-copy");
    return Files.copy(EtcdBinaries.provided().etcd(), copy, StandardCopyOption.COPY_ATTRIBUTES);
  }

  @Test
  void theEtcdThatRanLastIsNotAskedAgain() throws Exception {
    record(EtcdBinaries.provided().etcd(), "3.5.999");

    assertEquals("3.5.999", locate(EtcdBinaries.provided().etcd()).version().toString());
  }

  @Test
  void aChangedFileIsAskedEvenWithTheSameSizeAndTime() throws Exception {
    Path copy = copy();
    record(copy, "3.5.999");
    var modified = Files.getLastModifiedTime(copy);
    try (FileChannel file = FileChannel.open(copy, StandardOpenOption.WRITE)) {
      long size = file.size();
      file.write(ByteBuffer.allocate(1), size);
      file.truncate(size);
    }
    Files.setLastModifiedTime(copy, modified);

    assertEquals(locate(EtcdBinaries.provided().etcd()).version(), locate(copy).version());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "nonsense", "a\nb\nc", "1\n2\n3\n4\n5\n6\n7"})
  void withADamagedRecordEtcdIsAsked(String text) throws Exception {
    Files.writeString(record(), text);

    assertTrue(locate(EtcdBinaries.provided().etcd()).version().atLeast(3, 4));
  }

  @Test
  void aRecordedVersionThatIsTooOldIsAskedAgain() throws Exception {
    record(EtcdBinaries.provided().etcd(), "2.0.1");

    assertTrue(locate(EtcdBinaries.provided().etcd()).version().atLeast(3, 4));
  }

  /** The program that it executes may have another version by now. */
  @Test
  void aScriptIsAskedAtEachStartOfTheE2d() throws Exception {
    Path script = script("echo etcd Version: $(cat " + dir + "/v)");
    Files.writeString(dir.resolve("v"), "3.5.1");
    record(script, locate(script).version().text());
    Files.writeString(dir.resolve("v"), "3.6.2");

    assertEquals("3.6.2", locate(script).version().toString());
  }

  @Test
  void withARecordThatCannotBeReadEtcdIsAsked() throws Exception {
    Files.createDirectory(record());

    assertTrue(locate(EtcdBinaries.provided().etcd()).version().atLeast(3, 4));
  }
}
