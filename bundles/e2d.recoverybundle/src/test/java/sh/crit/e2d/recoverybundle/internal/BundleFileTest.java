package sh.crit.e2d.recoverybundle.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.files.RecoveryFiles;

/** One bundle is made, and read in many ways. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BundleFileTest {
  private static final String PASSPHRASE = TestSources.PASSPHRASE;

  private final BundleReader reader = new BundleReader();
  private TestSources node;
  private Path bundle;

  @BeforeAll
  void make(@TempDir Path dir) throws Exception {
    node = new TestSources(dir);
    bundle = dir.resolve("b.tar.gpg");
    node.maker().make(Optional.of(bundle), Optional.empty(), line -> {});
  }

  private void assertRefused(ErrorCode code, String words, Executable call) {
    E2dException e = assertThrows(E2dException.class, call);
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(words), e.getMessage());
    assertEquals(1, e.getMessage().lines().count());
  }

  @Test
  void holdsAllForItsOwnerAlone(@TempDir Path to) throws Exception {
    RecoveryFiles.Contents read = reader.unpack(bundle, PASSPHRASE, to);

    assertEquals("dataDir: /data\n", read.configuration());
    assertEquals("the key", new String(read.files().get("ca.key"), UTF_8));
    assertEquals(50, read.description().revision());
    assertEquals(node.backup.length + 512, read.backupBytes());
    assertArrayEquals(node.backup, Files.readAllBytes(to.resolve(TestSources.BACKUP)));
    assertEquals(512, Files.size(to.resolve(TestSources.CHANGES)));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(bundle)));
    assertEquals(List.of("b.tar.gpg", "ca.key", "passphrase"), TestSources.names(node.dir));
  }

  @Test
  void gpgAndTarOpenIt(@TempDir Path to) throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/gpg")), "gpg is not installed");
    String line =
        "set -o pipefail; gpg --homedir . --no-autostart --no-symkey-cache --batch --passphrase-file \"$1\" -d \"$2\" | tar -x";
    Process tools =
        new ProcessBuilder("bash", "-c", line, "-", node.passphrase.toString(), bundle.toString())
            .directory(to.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(tools.getInputStream().readAllBytes(), UTF_8);

    assertEquals(0, tools.waitFor(), said);
    assertArrayEquals(node.backup, Files.readAllBytes(to.resolve("backup/" + TestSources.BACKUP)));
    assertEquals(512, Files.size(to.resolve("backup/" + TestSources.CHANGES)));
    assertTrue(Files.readString(to.resolve("README.txt")).contains("own.jar 4.5"));
  }

  @Test
  void aWrongUrlIsQuotedAsItIsUnderItsOwnKey() {
    BundleSettings settings =
        new BundleSettings(
            Optional.of("file:snapshot.files"), Optional.empty(), Duration.ofHours(1), 1);

    assertRefused(
        ErrorCode.BAD_CONFIGURATION,
        "bundle.url: 'file:snapshot.files/",
        () -> BundleFolder.open(node::open, settings, "c1").close());
  }

  @Test
  void wrongPassphrase() {
    assertRefused(
        ErrorCode.WRONG_KEY, "does not decrypt", () -> reader.read(bundle, PASSPHRASE + "!"));
  }

  @Test
  void truncatedAlteredOrLonger(@TempDir Path dir) throws Exception {
    byte[] whole = Files.readAllBytes(bundle);
    List<byte[]> copies = new ArrayList<>();
    for (int length : List.of(10, whole.length / 2, whole.length - 1, whole.length + 1)) {
      copies.add(Arrays.copyOf(whole, length));
    }
    // In the first header, in the backup, and in the code at the end.
    for (int at : List.of(200, whole.length / 2, whole.length - 1)) {
      byte[] altered = whole.clone();
      altered[at] ^= 1;
      copies.add(altered);
    }
    for (byte[] copy : copies) {
      Path file = Files.write(dir.resolve("copy"), copy);
      assertRefused(
          ErrorCode.SNAPSHOT_DAMAGED,
          "truncated or was altered",
          () -> reader.read(file, PASSPHRASE));
    }
  }

  @Test
  void otherFiles(@TempDir Path dir) throws Exception {
    Path empty = Files.createFile(dir.resolve("empty"));
    Path text = sealed(dir, out -> out.write(node.backup));

    assertRefused(
        ErrorCode.SNAPSHOT_UNSUPPORTED, "it is empty", () -> reader.read(empty, PASSPHRASE));
    assertRefused(
        ErrorCode.SNAPSHOT_UNSUPPORTED,
        "not a recovery bundle",
        () -> reader.read(node.passphrase, PASSPHRASE));
    assertRefused(
        ErrorCode.SNAPSHOT_UNSUPPORTED, "no complete tar", () -> reader.read(text, PASSPHRASE));
    assertRefused(
        ErrorCode.STORAGE_UNUSABLE,
        "no such file",
        () -> reader.read(dir.resolve("none"), PASSPHRASE));
  }

  @Test
  void newerFormat(@TempDir Path dir) throws Exception {
    Path newer = sealed(dir, out -> entry(out, "bundle.json", "{\"format\": 2}"));

    assertRefused(
        ErrorCode.SNAPSHOT_UNSUPPORTED,
        "install a newer e2d",
        () -> reader.read(newer, PASSPHRASE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup/../out", "backup//out"})
  void namesThatLeaveTheDirectory(String name, @TempDir Path dir) throws Exception {
    Path to = Files.createDirectory(dir.resolve("to"));
    Path file =
        sealed(
            dir,
            out -> {
              entry(out, "bundle.json", "{\"format\": 1, \"versions\": {}, \"plugins\": {}}");
              entry(out, name.replace("//", "/" + dir + "/"), "x");
            });

    assertRefused(
        ErrorCode.SNAPSHOT_UNSUPPORTED,
        "not a regular file",
        () -> reader.unpack(file, PASSPHRASE, to));
    assertEquals(List.of("sealed", "to"), TestSources.names(dir));
  }

  private static Path sealed(Path dir, PgpEnvelope.Plaintext content) throws IOException {
    try (OutputStream out = Files.newOutputStream(dir.resolve("sealed"))) {
      PgpEnvelope.seal(out, PASSPHRASE, content);
    }
    return dir.resolve("sealed");
  }

  private static void entry(OutputStream out, String name, String text) throws IOException {
    TarArchiveOutputStream tar = BundleTar.writer(out);
    tar.putArchiveEntry(BundleTar.file(name, text.length(), Instant.EPOCH));
    tar.write(text.getBytes(UTF_8));
    tar.closeArchiveEntry();
  }

  @Test
  void aLongNameIsReadBack() throws Exception {
    String name = "backup/" + "d".repeat(100) + "/file";
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    entry(tar, name, "");

    TarArchiveEntry read = firstEntry(tar.toByteArray());
    assertEquals(name, read.getName());
    assertEquals(TarConstants.LF_NORMAL, read.getLinkFlag());
  }

  /** Releases up to 1.1.0 write this form. */
  @Test
  void aLongNameMayBeSplitWithinOneHeader() throws Exception {
    String folder = "backup/" + "d".repeat(100);
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    entry(tar, "file", "");
    byte[] header = tar.toByteArray();
    System.arraycopy(folder.getBytes(UTF_8), 0, header, 345, folder.length());
    Arrays.fill(header, 148, 156, (byte) ' ');
    TarUtils.formatCheckSumOctalBytes(TarUtils.computeCheckSum(header), header, 148, 8);

    assertEquals(folder + "/file", firstEntry(header).getName());
  }

  private static TarArchiveEntry firstEntry(byte[] tar) throws Exception {
    return new BundleTar.Entries(new ByteArrayInputStream(tar)).next("").orElseThrow();
  }

  @Test
  void anArchiveWithoutItsEndOrWithAWrongChecksum() throws Exception {
    ByteArrayOutputStream header = new ByteArrayOutputStream();
    entry(header, "file", "");
    byte[] altered = header.toByteArray();
    altered[0] ^= 1;

    for (byte[] tar : List.of(new byte[0], Arrays.copyOf(altered, 300), altered)) {
      assertRefused(
          ErrorCode.SNAPSHOT_UNSUPPORTED,
          "no complete tar",
          () -> new BundleTar.Entries(new ByteArrayInputStream(tar)).next(""));
    }
  }

  @Test
  void sizesBeyondTheOctalDigits() throws Exception {
    ByteArrayOutputStream header = new ByteArrayOutputStream();
    BundleTar.writer(header).putArchiveEntry(BundleTar.file("large", 9L << 30, Instant.EPOCH));

    assertEquals(
        9L << 30,
        new BundleTar.Entries(new ByteArrayInputStream(header.toByteArray()))
            .next("")
            .orElseThrow()
            .getSize());
  }

  @Test
  void passphraseFilesOfEditors(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("p");

    assertEquals(
        PASSPHRASE, reader.passphrase(Files.writeString(file, "\ufeff" + PASSPHRASE + "\r\n\r\n")));
    assertEquals(
        PASSPHRASE,
        reader.passphrase(Files.writeString(file, PASSPHRASE, StandardCharsets.UTF_16)));
    assertRefused(
        ErrorCode.BAD_USAGE,
        "exactly one line",
        () -> reader.passphrase(Files.writeString(file, "a\nb\n")));
    assertRefused(
        ErrorCode.BAD_USAGE,
        "fewer than 12",
        () -> Passphrases.readStrong(Files.writeString(file, "short")));
  }

  @Test
  void neverOverwritesAndLeavesNothing(@TempDir Path dir) throws Exception {
    TestSources own = new TestSources(dir);
    Path late = dir.resolve("late");
    Executable make = () -> own.maker().make(Optional.of(late), Optional.empty(), line -> {});

    own.free = 1 << 20;
    assertRefused(ErrorCode.STORAGE_UNUSABLE, "not enough space", make);
    own.free = FreeSpace.UNKNOWN;
    own.duringCopy = () -> assertDoesNotThrow(() -> Files.writeString(late, "another's"));
    assertRefused(ErrorCode.BAD_USAGE, "is not overwritten", make);

    assertEquals("another's", Files.readString(late));
    assertEquals(List.of("ca.key", "late", "passphrase"), TestSources.names(dir));
  }

  @Test
  void whatReadsBackWrongGetsNoName(@TempDir Path dir) throws Exception {
    TestSources own = new TestSources(dir);
    Path disk = Files.createDirectory(dir.resolve("disk"));
    Path second = dir.resolve("second");

    assertRefused(
        ErrorCode.SNAPSHOT_DAMAGED,
        "truncated",
        () ->
            own.maker()
                .make(Optional.of(disk.resolve("b")), Optional.empty(), line -> truncate(disk)));
    assertRefused(
        ErrorCode.SNAPSHOT_DAMAGED,
        "truncated",
        () -> own.maker().make(Optional.empty(), Optional.empty(), line -> truncate(second)));

    assertEquals(List.of(), TestSources.names(disk));
    assertFalse(TestSources.names(second).toString().contains("e2d-recovery"));
  }

  private static void truncate(Path directory) {
    assertDoesNotThrow(() -> {
      for (String name : TestSources.names(directory)) {
        try (FileChannel file =
            FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
          file.truncate(1000);
        }
      }
    });
  }
}
