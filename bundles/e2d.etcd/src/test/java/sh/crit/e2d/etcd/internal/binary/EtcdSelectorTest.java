package sh.crit.e2d.etcd.internal.binary;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.BoltWriter;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.internal.files.NodeFiles;

/** Which of the etcds that come with e2d a node starts. */
class EtcdSelectorTest {
  @TempDir Path dir;
  private NodeFiles files;
  private BinaryLocator locator;
  private EtcdSelector selector;

  @BeforeEach
  void install() throws IOException {
    files = new NodeFiles(dir.resolve("data"));
    Files.createDirectories(files.home());
    etcd("etcd/etcd", "3.5.30");
    etcd("etcd/3.6/etcd", "3.6.17");
    etcd("etcd/3.7/etcd", "3.7.5");
    locator =
        new BinaryLocator(
            Optional.empty(), Optional.of(dir), SearchPath.parse(""), files.etcdLaunch());
    selector = new EtcdSelector(files, locator);
  }

  private Path etcd(String path, String version) throws IOException {
    Path file = dir.resolve(path);
    Files.createDirectories(file.getParent());
    String refusal =
        version.startsWith("3.5") ? "" : "[ $1 != --enable-v2=true ] || { echo unknown; exit 2; }";
    Files.writeString(file, "#!/bin/sh\n" + refusal + "\necho 'etcd Version: " + version + "'\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private void data(String clusterVersion) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BoltWriter out = new BoltWriter(bytes, 4096);
    out.bucket(
        "cluster",
        bucket -> bucket.put("clusterVersion".getBytes(UTF_8), clusterVersion.getBytes(UTF_8)));
    byte[] meta = out.finish();
    Files.createDirectories(files.database().getParent());
    Files.write(files.database(), ByteBuffer.wrap(bytes.toByteArray()).put(meta).array());
  }

  private void started(EtcdBinary binary) throws Exception {
    new LaunchRecord("", binary, List.of(), List.of()).write(files.etcdLaunch(), 1);
    selector.dropRedundantReplacement(binary);
  }

  @Test
  void aNewClusterGetsTheDefaultOrAnOlderOneThatAcceptsItsFlags() throws Exception {
    assertEquals("3.6.17", selector.next().version().text());
    assertEquals("3.6.17", selector.bootstrap(List.of()).version().text());
    assertEquals("3.5.30", selector.bootstrap(List.of("--enable-v2=true")).version().text());
  }

  @ParameterizedTest
  @CsvSource({"'',3.5.30", "3.4.0,3.5.30", "3.5.0,3.5.30", "3.6.0,3.6.17", "3.7.0,3.7.5"})
  void aClusterAndDataKeepTheirVersion(String version, String selected) throws Exception {
    assertEquals(selected, selector.joining(version).version().text());
    data(version);
    assertEquals(selected, selector.nextOnData().version().text());
  }

  @Test
  void dataFromElsewhereCountsMoreThanTheLastStart() throws Exception {
    started(locator.bundled("3.5"));
    data("3.6.0");
    assertEquals("3.6.17", selector.nextOnData().version().text());
  }

  @Test
  void dataOfALaterVersionIsRefused() throws Exception {
    data("3.8.0");
    E2dException refusal = assertThrows(E2dException.class, selector::nextOnData);
    assertEquals(ErrorCode.ETCD_MISSING, refusal.code());
    assertEquals(
        "the data in "
            + files.member()
            + " is from etcd 3.8, and etcd 3.7.5 cannot start on it; download etcd 3.8 from"
            + " etcd.io, and set etcd.binary to its path",
        refusal.getMessage());
  }

  @Test
  void anUpgradedMemberStaysUpgradedButItsOrderEndsWithItsData() throws Exception {
    data("3.5.0");
    started(selector.nextOnData());
    selector.replace(locator.bundled("3.6").path(), "by order");
    started(selector.nextOnData());
    assertEquals("3.6.17", selector.nextOnData().version().text());

    Files.delete(files.etcdLaunch());
    assertEquals("3.5.30", selector.nextOnData().version().text());
  }

  @Test
  void anOrderForAnotherProgramLasts() throws Exception {
    data("3.5.0");
    selector.replace(etcd("own/etcd", "3.6.20"), "by order");
    started(selector.nextOnData());
    assertEquals("3.6.20", selector.nextOnData().version().text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.8", "3.6.1"})
  void aVersionThatDoesNotComeWithE2dIsRefused(String version) {
    assertEquals(
        "e2d comes with etcd 3.5.30, 3.6.17, 3.7.5; install etcd "
            + version
            + " and specify its full path",
        assertThrows(E2dException.class, () -> locator.bundled(version)).getMessage());
  }

  @ParameterizedTest
  @CsvSource({
    "3.5.0,3.6.17,3.6.17,3.5.0",
    "3.0.0,3.6.17,3.6.17,''",
    "3.4.0,3.6.17,3.6.17,''",
    "3.6.0,3.5.30,3.6.17,3.6.0",
    "3.6.0,3.7.5,3.7.5,3.6.0",
    "3.5.0,3.7.5,3.7.5,''",
    "3.7.0,3.6.17,3.7.5,3.7.0",
    "3.6.0,'',3.6.17,3.6.0",
    "3.5.0,'',3.5.30,3.5.0"
  })
  void restoredDataStartsWithWhatItsClusterRan(
      String backup, String ran, String selected, String recorded) throws Exception {
    data(backup);
    KeptVersion.write(files, ran);
    assertEquals(selected, selector.nextOnData().version().text());
    assertEquals(recorded, ClusterVersion.of(files.database()));
  }

  private void configureTheOlder() {
    selector = new EtcdSelector(files, locator.of(dir.resolve("etcd/etcd")));
  }

  private void updateE2d() throws IOException {
    etcd("etcd/etcd", "3.5.100");
    etcd("etcd/3.6/etcd", "3.6.100");
  }

  @Test
  void anUpgradeBeyondTheConfiguredProgramOutlastsNewFiles() throws Exception {
    configureTheOlder();
    data("3.6.0");
    selector.replace(locator.bundled("3.6").path(), "by order");
    started(selector.nextOnData());
    updateE2d();
    assertEquals("3.6.100", selector.wanted().version().text());
    assertEquals("3.6.100", selector.nextOnData().version().text());
  }

  @Test
  void anOutdatedConfigurationLeavesTheDataWithItsProgram() throws Exception {
    data("3.6.0");
    started(selector.nextOnData());
    configureTheOlder();
    updateE2d();
    assertEquals("3.6.100", selector.nextOnData().version().text());

    Files.delete(files.etcdLaunch());
    String refusal = assertThrows(E2dException.class, selector::nextOnData).getMessage();
    assertTrue(refusal.contains("remove etcd.binary"), refusal);
  }

  @Test
  void anUpdateOfE2dUpgradesNoMember() throws Exception {
    data("3.6.0");
    started(selector.nextOnData());
    updateE2d();
    assertEquals("3.6.100", selector.wanted().version().text());
    assertEquals("3.6.100", selector.nextOnData().version().text());
  }
}
