package sh.crit.e2d.snapshot.internal.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.ControlPlaneView;
import sh.crit.e2d.internal.snapshot.ExportView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.command.BackupText;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.spi.command.TextLayout;

class ControlPlaneBackupsTest {
  @TempDir Path dir;
  private final FakeControlPlanes planes = new FakeControlPlanes();
  private final Map<String, Runnable> running = new HashMap<>();
  private Bench bench;
  private BackupNode node;
  private int exports;

  @BeforeEach
  void startCompanion() throws Exception {
    bench = new Bench(dir);
    bench.companion = true;
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    bench.controlPlane = new FileSettings(true, "kubeadm", List.of());
    node = start(bench, planes);
  }

  @AfterEach
  void stop() {
    running.values().forEach(Runnable::run);
  }

  private BackupNode start(Bench machine, FakeControlPlanes its) throws IOException {
    running.getOrDefault(machine.name, () -> {}).run();
    Files.createDirectories(machine.settings().files().home());
    BackupNode started = machine.node();
    started.controlPlane().bind(its);
    running.put(machine.name, started.controlPlane().start(machine.timing));
    pass(1);
    return started;
  }

  private void startOther(String name, FakeControlPlanes its) throws IOException {
    Bench other = bench.beside(name, bench.etcd.clusterId);
    other.controlPlane = bench.controlPlane;
    start(other, its);
  }

  private void pass(int minutes) {
    bench.timing.pass(Duration.ofMinutes(minutes));
  }

  private void setKeys(String keys) {
    planes.files.put(FakeControlPlanes.KEYS, Bytes.of(keys));
    pass(1);
  }

  private List<Path> versions() throws IOException {
    return bench.files().keySet().stream()
        .filter(name -> name.contains(".files/"))
        .map(bench.folder::resolve)
        .toList();
  }

  /** Uses a machine that has only the store and the key. */
  private ExportView export(Bench store, String id, String at) throws E2dException {
    Bench empty = store.beside("new", 0);
    empty.etcd.down = true;
    empty.restore.writesDatabase = true;
    BackupNode reader = empty.node();
    reader.controlPlane().bind(planes);
    exports++;
    return reader
        .service()
        .exportControlPlane(
            id, at, dir.resolve(exports + ".db"), dir.resolve("out" + exports), line -> {});
  }

  private ControlPlaneView export(String id) throws E2dException {
    ExportView view = export(bench, id, "");
    assertTrue(Files.exists(Path.of(view.file())));
    return view.controlPlane().orElseThrow();
  }

  private static String keys(ControlPlaneView view) throws IOException {
    return Files.readString(Path.of(view.directory(), "files", FakeControlPlanes.KEYS));
  }

  private List<String> testRestore() throws E2dException {
    return node.service().testRestore("", line -> {}).notes();
  }

  private static void assertMentions(String words, Object text) {
    assertTrue(text.toString().contains(words), text.toString());
  }

  @Test
  void savesOnlyWhatTheStoreLacks() throws Exception {
    start(bench, planes);
    bench.faults.calls.clear();
    pass(60);
    assertEquals(60, bench.faults.calls.size());
    assertEquals(1, versions().size());
    assertFalse(bench.files().toString().contains("kubernetes"));
    Files.delete(versions().get(0));
    pass(1);
    assertEquals(1, versions().size());
    bench.etcd.down = true;
    setKeys("key2");
    assertEquals(2, versions().size());
    bench.etcd.down = false;
    bench.etcd.clusterId++;
    pass(1);
    assertEquals(3, versions().size());
    bench.caKey =
        Optional.of(
            Files.writeString(
                dir.resolve("both.pem"),
                Files.readString(SampleSnapshots.OTHER_KEY.orElseThrow())
                    + Files.readString(SampleSnapshots.KEY.orElseThrow())));
    start(bench, planes);
    assertEquals(4, versions().size());
  }

  @Test
  void aStartedNodeSavesAndRunsTheScheduledTest() throws Exception {
    stop();
    bench.testRestoreInterval = Duration.ofDays(1);
    node = bench.node();
    node.controlPlane().bind(planes);
    node.start();
    running.put(bench.name, node::close);
    setKeys("key2");
    assertEquals(2, versions().size());
    planes.needed = "key3";
    pass(10);
    assertMentions("key3 is missing", node.warnings());
  }

  @Test
  void reportsAFailedCollectionWithoutItsMessage() {
    planes.onCollect =
        () -> {
          throw new NumberFormatException("classified");
        };
    pass(1);
    assertMentions("cannot be processed: NumberFormatException", node.warnings());
    assertFalse(node.warnings().toString().contains("classified"));
  }

  @Test
  void aCancelledTestIsNotAFailureToSave() throws Exception {
    bench.backup(node, 10);
    planes.onCollect =
        () -> {
          Thread.currentThread().interrupt();
          throw new CancellationException();
        };
    try {
      assertEquals(ErrorCode.CANCELLED, assertThrows(E2dException.class, this::testRestore).code());
    } finally {
      Thread.interrupted();
    }
    assertMentions("1 file saved", node.service().controlPlaneState());
  }

  @Test
  void failuresAreReportedAndBackupsContinue() throws Exception {
    bench.faults.readOnly = true;
    setKeys("key2");
    assertMentions("files are not saved: the store: access is denied", node.warnings());
    bench.faults.readOnly = false;
    planes.files.put("big", Bytes.of(new byte[2 << 20]));
    bench.backup(node, 10);
    assertMentions("/big exceeds", node.service().controlPlaneState());
    assertEquals("", node.service().state().problem());
    planes.files.remove("big");
    pass(1);
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void aFileThatKeepsChangingDoesNotFillTheStore() throws Exception {
    for (int i = 0; i < 100; i++) {
      setKeys("key" + i);
    }
    assertEquals(62, versions().size());
    assertMentions("/etc/kubernetes/keys changes too often", node.warnings());
    pass(60);
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void exportsTheVersionOfTheTimeOrElseTheNextThatFits() throws Exception {
    String id = bench.backup(node, 10).id();
    String time = bench.timing.instant().toString();
    setKeys("key2 key1");
    setKeys("key2");
    assertEquals("key1", keys(export(bench, "", time).controlPlane().orElseThrow()));
    assertEquals("key1", keys(export(id)));
    assertEquals("key2 key1", keys(export("")));
    planes.needed = "key2";
    assertEquals("key2 key1", keys(export(id)));
    assertEquals("key2", keys(export("")));
  }

  @Test
  void writesANewPrivateDirectoryAndUnwrappedSteps() throws Exception {
    bench.backup(node, 10);
    ExportView view = export(bench, "", "");
    Path out = dir.resolve("out1");
    assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(out)));
    assertEquals("kind: x", Files.readString(out.resolve("kubeadm.yaml")));
    assertEquals(List.of(FakeControlPlanes.STEP), Files.readAllLines(out.resolve("steps.txt")));
    assertMentions(
        "\n" + FakeControlPlanes.STEP, BackupText.exported(view, new TextLayout(40, false)));
    Files.createSymbolicLink(dir.resolve("out2"), dir.resolve("elsewhere"));
    assertMentions("already exists", assertThrows(E2dException.class, () -> export("")));
    assertFalse(Files.exists(dir.resolve("2.db")));
  }

  @Test
  void usesTheMachineWhoseFilesFit() throws Exception {
    FakeControlPlanes rotated = new FakeControlPlanes();
    rotated.files.put(FakeControlPlanes.KEYS, Bytes.of("key2"));
    startOther("n2", rotated);
    startOther("n3", planes);
    planes.needed = "key2";
    bench.backup(node, 10);
    assertEquals("n2", export("").node());
    assertMentions("that n2 saved", testRestore().get(0));
  }

  @Test
  void aMissingKeyFailsTheTestButLeavesTheBackupAndTheExport() throws Exception {
    planes.needed = "key2";
    bench.backup(node, 10);
    List<BackupView> before = node.service().list();
    assertMentions("key2 is missing", assertThrows(E2dException.class, this::testRestore));
    planes.files.clear();
    pass(1);
    ControlPlaneView view = export("");
    assertMentions("key2 is missing", view.problems());
    assertEquals("key1", keys(view));
    planes.unreadable = true;
    assertMentions("unknown page", assertThrows(E2dException.class, this::testRestore));
    assertEquals("key1", keys(export("")));
    assertEquals(before, node.service().list());
  }

  @Test
  void aReplacedVersionServesAnExportButNoTest() throws Exception {
    setKeys("key2");
    bench.backup(node, 10);
    assertMentions("key1 is missing", assertThrows(E2dException.class, this::testRestore));
    assertEquals(List.of(), export("").problems());
  }

  @Test
  void anUnsealedArchiveIsRefused() throws Exception {
    bench.backup(node, 10);
    FileVersion version =
        FileVersion.of(
            bench.etcd.clusterId, "n1", Instant.parse(export("").time()).getEpochSecond());
    try (OutputStream out = Files.newOutputStream(versions().get(0))) {
      FileArchive.write(version, planes.collect("n1", "", List.of()), out);
    }
    assertMentions("only etcd's data", export("").problems());
    assertFalse(Files.exists(dir.resolve("out2")));
    pass(5);
    assertEquals("key1", keys(export("")));
  }

  @Test
  void hintsWithoutAWarningAndOnlyForKubernetes() throws Exception {
    Files.delete(versions().get(0));
    bench.controlPlane = FileSettings.OFF;
    planes.kubernetes = false;
    node = start(bench, planes);
    bench.backup(node, 10);
    assertEquals(List.of(), testRestore());
    assertEquals("", node.service().controlPlaneState());
    planes.kubernetes = true;
    assertMentions("companion.saveFiles", testRestore());
    bench.etcd.keys.put("/registry/namespaces/kube-system", "");
    node = start(bench, planes);
    assertMentions("companion.saveFiles", node.service().controlPlaneState());
    assertEquals(List.of(), node.warnings());
    assertEquals(List.of(), versions());
  }

  @Test
  void aCopyHasTheFiles() throws Exception {
    bench.backup(node, 10);
    Bench copy = new Bench(dir.resolve("copy"), bench.timing);
    copy.form = bench.form;
    node.service().copy("", copy.url(), line -> {});
    assertEquals("key1", keys(export(copy, "", "").controlPlane().orElseThrow()));
  }

  @Test
  void versionsLastAsLongAsTheirBackups() throws Exception {
    bench.retention = new RetentionPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, 3);
    node = start(bench, planes);
    startOther("gone", planes);
    running.remove("gone").run();
    List<Path> first = versions();
    for (int day = 0; day < 8; day++) {
      bench.backup(node, 10L + day);
      assertTrue(day > 2 || versions().containsAll(first));
      bench.timing.pause(Duration.ofDays(1));
    }
    assertTrue(first.stream().noneMatch(Files::exists));
    assertEquals(4, versions().size());
  }

  @Test
  void warnsOfAKeyThatWasRemovedAfterTheLastWrite() throws Exception {
    bench.backup(node, 10);
    setKeys("key2");
    assertMentions("key1 is missing", testRestore());
  }
}
