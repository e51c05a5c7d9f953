package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.BackupKeyFile;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.keys.MemberKeys;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.spi.storage.Condition;

class KeyRotationTest {
  private static final byte[] OLD = BackupKeyFile.generate();
  private static final byte[] NEW = BackupKeyFile.generate();

  @TempDir Path dir;
  private final Map<String, String> answers = new HashMap<>();
  private Bench bench;
  private BackupNode node;
  private long revision = 7;

  @BeforeEach
  void configure() throws IOException {
    bench = new Bench(dir);
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    bench.caKey = Optional.empty();
    bench.keyFile = Optional.of(dir.resolve("backup.key"));
    members("n2", "n3");
    write(OLD);
    node = bench.node();
  }

  private void members(String... names) {
    bench.etcd.members =
        Stream.of(names)
            .map(name ->
                new Member(name.hashCode(), name, List.of("http://" + name), List.of(), false))
            .toList();
  }

  private void write(byte[]... keys) throws IOException {
    DurableFile.replace(bench.keyFile.orElseThrow(), BackupKeyFile.format(List.of(keys)));
  }

  private static String id(byte[] key) {
    return SampleSnapshots.CIPHER.keyOf(key).id();
  }

  private void announce(String name, byte[]... keys) {
    List<String> ids = Stream.of(keys).map(KeyRotationTest::id).toList();
    answers.put(name, new MemberKeys.Announcement(ids, true).json());
  }

  /** Takes a turn and then a backup, and returns the ID of its key. */
  private String nextKey() throws E2dException {
    node.rotation().turn(() -> answers);
    return bench.backup(node, ++revision).keyId();
  }

  private String warnings() {
    return String.join("\n", Notice.messages(node.rotation().notices()));
  }

  @Test
  void aNewKeyWaitsForEveryMemberEvenAcrossARestart() throws Exception {
    assertEquals(id(OLD), nextKey());
    assertEquals("", warnings());
    write(NEW, OLD);
    announce("n2", OLD);
    assertEquals(id(OLD), nextKey());
    assertTrue(warnings().contains(id(NEW) + " waits for n2, n3, so"), warnings());

    node = bench.node();
    assertEquals(id(OLD), bench.backup(node, ++revision).keyId());
    announce("n2", NEW, OLD);
    assertEquals(id(OLD), nextKey());
    assertTrue(warnings().contains("waits for n3, so"), warnings());

    announce("n3", OLD, NEW);
    assertEquals(id(NEW), nextKey());
    assertEquals("", warnings());
  }

  @Test
  void aRemovedMemberIsNotAwaitedAndALateOneDoesNotBringTheOldKeyBack() throws Exception {
    nextKey();
    write(NEW, OLD);
    announce("n2", NEW, OLD);
    members("n2");
    assertEquals(id(NEW), nextKey());

    members("n2", "n4");
    announce("n4", OLD);
    assertEquals(id(NEW), nextKey());
    assertTrue(
        warnings().startsWith("n4 cannot decrypt the backups; add the key " + id(NEW)), warnings());

    answers.clear();
    node = bench.node();
    assertEquals(id(NEW), bench.backup(node, ++revision).keyId());
  }

  @Test
  void theCaKeyStaysInUseWhileAMemberAnnouncesNothing() throws Exception {
    Optional<Path> keyFile = bench.keyFile;
    bench.keyFile = Optional.empty();
    bench.caKey = SampleSnapshots.KEY;
    BackupView first = bench.backup(bench.node(), ++revision);
    bench.keyFile = keyFile;
    node = bench.node();
    announce("n2", OLD);
    answers.put("n3", "");
    assertEquals(first.keyId(), nextKey());

    announce("n3", OLD);
    assertEquals(id(OLD), nextKey());
    assertEquals("", node.service().verify(first.id(), line -> {}).problem());
  }

  @Test
  void aKeyThatNoMemberHasIsUsedIfThereIsNoOther() throws Exception {
    announce("n2");
    announce("n3");
    assertEquals(id(OLD), nextKey());
    assertTrue(warnings().startsWith("n2, n3 cannot decrypt"), warnings());
  }

  @Test
  void aSingleNodeTakesAFullBackupAndNeedsTheOldKeyOnlyForOldBackups() throws Exception {
    members();
    node.start();
    nextKey();
    node.replication().write(bench.url(), "succession.json", "fenced", Condition.NONE);
    bench.timing.pass(Duration.ofSeconds(20));
    write(NEW, OLD);
    for (int turn = 0; turn < 2; turn++) {
      node.rotation().turn(() -> answers);
      bench.timing.pass(Duration.ofSeconds(40));
    }
    assertEquals(id(NEW), node.service().state().newest().keyId());

    write(NEW);
    assertEquals(
        "fenced",
        bench.node().replication().read(bench.url(), "succession.json").orElseThrow().text());
    List<BackupView> backups = node.service().list();
    assertEquals("", backups.getFirst().problem());
    assertTrue(backups.getLast().problem().contains("the key " + id(OLD)), backups.toString());
  }

  @Test
  void anUnusableFileChangesNothing() throws Exception {
    nextKey();
    Files.writeString(bench.keyFile.orElseThrow(), "c2hvcnQ=\n");
    assertEquals(id(OLD), nextKey());
    assertTrue(warnings().contains("is too short"), warnings());
    Files.delete(bench.keyFile.orElseThrow());
    assertEquals(id(OLD), nextKey());
    assertTrue(warnings().contains("does not exist"), warnings());
    write(OLD);
    nextKey();
    assertEquals("", warnings());
  }

  @Test
  void aNodeWithoutAKeyStoresNothingInAnEmptyStoreIfMembersEncrypt() throws Exception {
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE);
    bench.keyFile = Optional.empty();
    NodeMemory memory = new NodeMemory(bench.temporary, List.of());
    bench.inheritance = new InheritedEncryption(Optional.of(memory.encryption()), false);
    node = bench.node();
    announce("n2", OLD);
    String message = assertThrows(E2dException.class, this::nextKey).getMessage();
    assertTrue(message.contains("this node has no key; set snapshot.keyFile"), message);
    assertEquals(Map.of(), bench.files());
  }
}
