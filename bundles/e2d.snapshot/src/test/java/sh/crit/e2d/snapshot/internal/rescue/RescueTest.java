package sh.crit.e2d.snapshot.internal.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.RescueView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.UserChanges;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** An intruder has deleted two backups and stored a third. */
class RescueTest {
  @TempDir Path dir;

  private final FakeVersions versions = new FakeVersions();
  private Bench bench;
  private BackupNode node;
  private String older;
  private String newer;
  private Instant before;
  private Path target;

  @BeforeEach
  void intrude() throws Exception {
    bench = new Bench(dir);
    bench.bucket = true;
    bench.faults.versions = Map.of(Bench.NEWEST, versions);
    node = bench.node();
    target = dir.resolve("new/other.snapshot");
    older = bench.backup(node, 10).id();
    newer = bench.backup(node, 20).id();
    before = bench.timing.instant().minusSeconds(60);
    versions.record(bench.folder, before.minusSeconds(60));
    FileTree.delete(bench.history());
    Files.delete(bench.newest());
    bench.backup(node, 30);
    versions.record(bench.folder, before.plusSeconds(30));
  }

  private RescueView rescue(Instant at) throws E2dException {
    return node.service().rescue(at.toString(), target.toUri().toString(), line -> {});
  }

  private void assertRefused(String words, Instant at) {
    String message = assertThrows(E2dException.class, () -> rescue(at)).getMessage();
    assertTrue(message.contains(words), message);
    assertEquals(1, message.lines().count(), message);
    assertFalse(Files.exists(dir.resolve("new/other.snapshot.history")));
  }

  @Test
  void copiesOnlyWhatWasThereAndLeavesTheSourceAlone() throws Exception {
    Map<String, String> source = bench.files();

    RescueView view = rescue(before);

    assertEquals(List.of(newer, older), view.backups().stream().map(BackupView::id).toList());
    assertEquals(newer, view.state());
    assertEquals(List.of(), view.problems());
    assertEquals(-1, Files.mismatch(target, Path.of(URI.create(view.backups().get(0).url()))));
    assertEquals(source, bench.files());
  }

  @Test
  void carriesTheControlPlaneFilesOfThatTime() throws Exception {
    versions.add(Bench.NEWEST + ".files/a.enc", before.minusSeconds(5), new byte[7]);
    versions.add(Bench.NEWEST + ".files/a.enc", before.plusSeconds(5), new byte[9]);
    rescue(before);
    assertEquals(7, Files.size(dir.resolve("new/other.snapshot.files/a.enc")));
  }

  @Test
  void aDamagedBackupIsNamedAndNotChosen() throws Exception {
    String object =
        versions.byName.keySet().stream().filter(n -> n.contains(newer + ".db")).findAny().get();
    byte[] content = versions.contents.get(versions.byName.get(object).get(1).id());
    content[content.length / 2] ^= 1;

    RescueView view = rescue(before);

    assertEquals(older, view.state());
    assertTrue(view.problems().toString().contains(newer + " is not verified"), view::toString);
  }

  @Test
  void aBackupWhoseVersionsAreGoneIsMissed() throws Exception {
    versions.byName.keySet().removeIf(name -> name.contains(newer));

    RescueView view = rescue(before);

    assertEquals(older, view.state());
    assertTrue(view.problems().toString().contains("newest then may be missing"), view::toString);
  }

  /** Whichever call is the last, a restore finds the newest backup or none. */
  @Test
  void anInterruptedCopyNeverOffersAnOlderStateAndIsResumed() throws Exception {
    bench.faults.forGood = true;
    for (int calls = 1; ; calls++) {
      FileTree.delete(target.getParent());
      bench.faults.failsAt = bench.faults.calls.size() + calls;
      try {
        rescue(before);
        return;
      } catch (E2dException e) {
        Path history = dir.resolve("new/other.snapshot.history");
        assertTrue(
            Files.notExists(history.resolve(older + ".json"))
                || Files.exists(history.resolve(newer + ".json")),
            e::toString);
        bench.faults.failsAt = Integer.MAX_VALUE;
        if (!copied().nothing()) {
          assertResumes();
        }
      }
      assertTrue(calls < 500, "the copy never ends");
    }
  }

  @Test
  void refusesWithTheCause() throws Exception {
    assertRefused("is in the future", before.plusSeconds(3600));
    assertRefused("have expired or were deleted, or it had none yet", before.minusSeconds(60));
    assertRefused("expires old versions after 30 days", before.minus(Duration.ofDays(31)));
    versions.byName.clear();
    assertRefused("check the URL", before);
    Files.createDirectories(target.getParent());
    Files.writeString(target, "something");
    assertRefused("is not empty", before);
    versions.retention = Optional.empty();
    assertRefused("has no versioning", before);
    bench.faults.versions = Map.of();
    assertRefused("cannot read old versions in this kind of store", before);
  }

  @Test
  void anEmptiedSourceIsNoTarget() throws Exception {
    FileTree.delete(bench.history());
    Files.delete(bench.newest());
    target = bench.newest();

    assertRefused("is the source store", before);
  }

  private Listing copied() throws E2dException {
    try (Catalog catalog =
        new Catalog(bench.stores.open(target.toUri().toString()), new CatalogCache())) {
      return catalog.listing();
    }
  }

  private void assertResumes() throws Exception {
    assertTrue(copied().broken().toString().contains("rescue into this store is incomplete"));
    RescueView view = rescue(before);
    assertEquals(List.of(), view.problems());
    assertEquals(List.of(), copied().broken());
    assertEquals(List.of(newer, older), view.backups().stream().map(BackupView::id).toList());
    assertEquals(-1, Files.mismatch(target, Path.of(URI.create(view.backups().get(0).url()))));
  }

  @ParameterizedTest
  @CsvSource({
    ".db, STORAGE_UNUSABLE",
    ".db, NOT_FOUND",
    ".db,",
    ".json, UNREACHABLE",
    "., STORAGE_UNUSABLE"
  })
  void anUnreadableObjectIsReportedUntilItIsCopied(String suffix, ErrorCode failure)
      throws Exception {
    versions.unreadable = name -> name.contains(newer + suffix);
    versions.failure = failure;
    for (int run = 0; run < 2; run++) {
      RescueView view = rescue(before);
      assertEquals(suffix.equals(".json") ? newer : older, view.state());
      assertTrue(
          view.problems().toString().matches(".*[(]version v.*the copy lacks.*"), view::toString);
    }

    // What the first run has copied is not read again.
    versions.unreadable = name -> name.contains(older + ".db");
    assertResumes();
  }

  @Test
  void anUnreadableNoteAboutUsersStillPreventsAnAutomaticRestore() throws Exception {
    versions.add(
        Bench.NEWEST + ".history/" + newer + ".users", before.minusSeconds(1), new byte[9]);
    versions.unreadable = name -> name.endsWith(".users");
    rescue(before);

    try (Catalog catalog =
        new Catalog(bench.stores.open(target.toUri().toString()), new CatalogCache())) {
      assertTrue(
          UserChanges.after(
                  catalog, copied(), copied().best().orElseThrow(), Set.of(), Optional.empty())
              .isPresent());
    }
  }

  @Test
  void nodesDoNotRestoreFromAnIncompleteRescue() throws Exception {
    Path marker = Files.writeString(bench.history().resolve("incomplete-rescue.unread"), "");
    String refusal =
        assertThrows(E2dException.class, () -> bench.node().offers().newest()).getMessage();
    assertTrue(refusal.contains("rescue into this store is incomplete"), refusal);

    Files.delete(marker);
    assertTrue(bench.node().offers().newest().isPresent());
  }

  @Test
  void nothingIsWrittenIfNoBackupCanBeRead() {
    versions.unreadable = name -> true;
    assertRefused("is archived", before);
    assertRefused(older + ".db", before);
  }

  @Test
  void onlyTheSameRescueResumesAndOnlyInAnUnusedStore() throws Exception {
    versions.unreadable = name -> name.contains(older + ".db");
    rescue(before);
    String otherTime =
        assertThrows(E2dException.class, () -> rescue(before.plusSeconds(1))).getMessage();
    assertTrue(otherTime.contains("--at " + HumanText.time(before)), otherTime);

    Files.writeString(dir.resolve("new/other.snapshot.history/owner.json"), "a new owner");
    String used = assertThrows(E2dException.class, () -> rescue(before)).getMessage();
    assertTrue(used.contains("owner.json does not match the source"), used);
  }

  @Test
  void saysThatTheLastWritesMayBeMissing() throws Exception {
    List<String> lines = new ArrayList<>();
    node.service().rescue(before.toString(), target.toUri().toString(), lines::add);
    assertTrue(lines.get(lines.size() - 1).contains("last writes"), lines::toString);
  }
}
