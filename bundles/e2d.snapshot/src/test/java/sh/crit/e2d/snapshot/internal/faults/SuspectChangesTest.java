package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** What becomes of the changes that a member may have recorded while its data differed. */
@ExtendWith(Quiet.class)
class SuspectChangesTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private BackupView first;
  private BackupView agreed;

  @BeforeEach
  void create() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    first = world.backup();
    world.record(1);
    agreed = world.node().service().make(false, line -> {});
    new Catalog(new MemoryStore(world.store), new CatalogCache())
        .update(agreed.id(), entry -> entry.with(new Entry.Agreement(1, Set.of(1L, 2L, 3L), "")));
  }

  private void note(long member) throws Exception {
    NodeFiles files = new NodeFiles(dir.resolve("data"));
    Files.createDirectories(files.home());
    new PendingMarks(files.contradicted(), (any, backup) -> true)
        .add(new Contradiction(world.etcd.clusterId, member, "n" + member));
  }

  private void contradict(long member) throws Exception {
    note(member);
    Machine machine = new Machine(world, world.store, () -> false);
    world.timing.pass(Duration.ofSeconds(2));
    machine.node().close();
  }

  private List<String> listed() throws E2dException {
    return world.list().stream().map(BackupView::problem).toList();
  }

  private String planned(String id) throws E2dException {
    return world.node().service().find(id, null).base().problem();
  }

  private String warning(String end) {
    return "has changes that may be wrong: those from revision %s %s may come from member n1, whose data differed"
        .formatted(agreed.revision() + 1, end);
  }

  private void expectAllRestoredOnlyByChoice() throws Exception {
    BackupNode node = world.node();
    String all = agreed.id() + "@" + world.etcd.revision;
    String asked = assertThrows(E2dException.class, node.offers()::newest).getMessage();
    assertTrue(asked.contains("anyway: e2d restore " + all + ";"), asked);
    assertTrue(asked.endsWith("without the later writes: e2d restore " + agreed.id()), asked);
    node.offers().release(agreed.id());
    assertEquals(agreed.id(), node.offers().newest().orElseThrow().id());
    node.offers().release(all);
    assertEquals(
        world.etcd.at(world.etcd.revision),
        world.fetched(node, node.offers().newest().orElseThrow().id()));
    assertTrue(node.warnings().toString().contains(warning("to " + world.etcd.revision)));
  }

  @Test
  void everyRestoreThatUsesThemWarnsAndNoOther() throws Exception {
    world.record(2);
    contradict(1);
    long last = world.etcd.revision;
    world.node().service().verify(agreed.id(), line -> {});
    assertEquals(List.of(warning("on"), ""), listed());
    expectAllRestoredOnlyByChoice();
    assertEquals(
        warning("to " + last),
        world.node().service().unpack("", null, dir.resolve("to"), line -> {}).problem());
    assertEquals(warning("to " + last), planned(""));
    assertEquals(warning("to " + last), planned(first.id() + "@" + last));
    assertEquals("", planned(first.id() + "@" + agreed.revision()));
    assertEquals("", planned(agreed.id()));

    BackupView next = world.backup();
    world.record(1);
    assertEquals(List.of("", warning("to " + next.revision()), ""), listed());
    assertEquals("", planned(""));
  }

  @Test
  void aMarkThatIsNotInTheStoreYetWarnsToo() throws Exception {
    world.record(1);
    note(1);
    expectAllRestoredOnlyByChoice();
  }

  @Test
  void onlyChangesThatTheMemberMayHaveRecordedAreMarked() throws Exception {
    contradict(1);
    world.record(1);
    contradict(2);
    assertEquals(List.of("", ""), listed());
    world.etcd.term++;
    contradict(2);
    assertTrue(planned("").contains("member n2"));
  }

  @Test
  void aTurnStoresNothingOnceTheMemberIsContradicted() throws Exception {
    Recorder recorder = world.recorder();
    recorder.discardWhile(() -> true);
    world.change();
    recorder.turn(true);
    recorder.end();
    assertEquals(agreed.revision(), world.node().offers().newest().orElseThrow().revision());
  }
}
