package sh.crit.e2d.db.rolling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Page;
import sh.crit.e2d.db.rolling.ModelRelease.Item;
import sh.crit.e2d.db.rolling.ModelRelease.Values;
import sh.crit.e2d.db.testing.EtcdBackup;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/**
 * Two releases share a table through deployments, rollbacks and restores, and every answer is
 * compared with a map. {@code -De2db.seeds=N} runs N seeds, starting at {@code -De2db.seed}.
 */
@Tag("long")
class RandomDeploymentTest {
  private static final int STEPS = 40;
  private static final int IDS = 10;

  /** A table that only the newer releases have. */
  record Note(@Id int id) {}

  private record Saved(
      EtcdBackup backup, Map<Integer, Values> rows, long notes, boolean unique, boolean migrated) {}

  private record Paged(DrawnQuery query, List<Values> rows, Page<? extends Item> first) {}

  private final List<String> steps = new ArrayList<>();
  private final Map<Integer, Values> rows = new TreeMap<>();
  private long noteCount;
  private boolean unique;
  private boolean migrated;
  private Random random;
  private RealEtcd etcd;
  private E2dbConfig config;
  private DeployedService<?> older;
  private DeployedService<?> newer;
  private E2dbTable<Note> notes;
  private Saved saved;
  private Paged paused;

  static LongStream seeds() {
    long first = Long.getLong("e2db.seed", 1);
    return LongStream.range(first, first + Long.getLong("e2db.seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyAnswerMatchesTheModel(long seed, @TempDir Path dir) {
    assumeTrue(EtcdBinaries.provided().has("etcdutl"), "etcd 3.4 cannot raise the revision");
    random = new Random(seed);
    etcd = SharedEtcd.alone(dir);
    config = E2dbConfig.of(etcd.clientUrl);
    try {
      older = new DeployedService<>(config, ModelRelease.FIRST, false);
      IntStream.range(0, IDS).forEach(this::put);
      backUp();
      paused = firstPage();
      deploy();
      for (int i = 0; i < STEPS; i++) {
        step();
        verify();
        finish(firstPage());
      }
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("seed " + seed + ": " + e + " after " + steps, e);
    } finally {
      Stream.of(newer, older).filter(Objects::nonNull).forEach(service -> service.close());
      etcd.close();
    }
  }

  private void step() {
    int id = random.nextInt(IDS);
    switch (random.nextInt(15)) {
      case 0, 1 -> deploy();
      case 2, 3 -> rollBack();
      case 4 -> backUp();
      case 5 -> restore();
      case 6 -> serving().forEach(service -> service.awaitMigration());
      case 7 -> assertEquals(rows.remove(id) != null, any().table.delete(id));
      case 8 -> finish(firstPage());
      case 9 -> resume();
      default -> put(id);
    }
  }

  private List<DeployedService<?>> serving() {
    return Stream.<DeployedService<?>>of(newer, migrated ? null : older)
        .filter(Objects::nonNull)
        .toList();
  }

  private DeployedService<?> any() {
    return serving().get(random.nextInt(serving().size()));
  }

  private void verify() {
    serving().forEach(service -> service.verify(rows, DrawnQuery.draw(random)));
    if (newer != null) {
      assertEquals(noteCount, notes.count());
    }
    if (migrated) {
      assertEquals(
          Reason.SCHEMA_DIFFERS, assertThrows(E2dbException.class, older.table::all).reason());
    }
  }

  private void put(int id) {
    DeployedService<?> service = any();
    Values old = rows.getOrDefault(id, new Values(id, "", "", 0));
    int rank = service.equals(older) ? old.rank() : random.nextInt(3);
    Values row = new Values(id, "t" + random.nextInt(2), "c" + random.nextInt(30), rank);
    boolean taken = rows.values().stream().anyMatch(other -> other.code().equals(row.code()));
    boolean duplicate = unique && taken && !row.code().equals(old.code());
    boolean forbidden = duplicate && isEnforced(service);
    try {
      service.put(row);
      assertFalse(forbidden, "a duplicate was accepted");
      rows.put(id, row);
    } catch (E2dbException e) {
      // The constraint may have been completed during the write.
      if (e.reason() != Reason.NOT_UNIQUE || !duplicate || !isEnforced(service)) {
        throw e;
      }
    }
  }

  private static boolean isEnforced(DeployedService<?> service) {
    return service.release.unique()
        || service.db.tables().stream().noneMatch(table -> table.building().contains("code"));
  }

  private void deploy() {
    stopNewer();
    ModelRelease<?> release =
        migrated || random.nextInt(7) == 0
            ? ModelRelease.MIGRATED
            : ModelRelease.COMPATIBLE.get(random.nextInt(ModelRelease.COMPATIBLE.size()));
    steps.add("deploy " + release.type().getSimpleName());
    newer = new DeployedService<>(config, release, random.nextBoolean());
    notes = newer.db.table(Note.class);
    notes.insert(new Note((int) noteCount++));
    expectNewerModel();
  }

  private void expectNewerModel() {
    if (newer.release.equals(ModelRelease.MIGRATED) && !migrated) {
      rows.replaceAll((id, row) -> row.withRank(ModelRelease.MIGRATED_RANK));
      migrated = true;
    }
    unique = !migrated && (unique || newer.release.unique());
  }

  private void stopNewer() {
    if (newer != null) {
      newer.close();
      newer = null;
    }
  }

  /** Only a restore takes a migration back. */
  private void rollBack() {
    steps.add("roll back");
    if (!migrated) {
      stopNewer();
      older.close();
      older = new DeployedService<>(config, ModelRelease.FIRST, false);
    } else if (!saved.migrated()) {
      stopNewer();
      saved.backup().restoreAsE2d();
      expectBackup();
    }
  }

  private void backUp() {
    steps.add("back up");
    saved = new Saved(EtcdBackup.of(etcd), Map.copyOf(rows), noteCount, unique, migrated);
  }

  private void restore() {
    if (random.nextBoolean()) {
      steps.add("restore as e2d");
      saved.backup().restoreAsE2d();
      expectBackup();
    } else if (random.nextBoolean()) {
      steps.add("restore an export");
      saved.backup().restoreAsExport();
      expectBackup();
    } else {
      steps.add("restore with etcdutl");
      // Clients can only notice this restore while the revision is lower than one they have seen.
      IntStream.range(0, 30).forEach(i -> put(0));
      verify();
      paused = firstPage();
      saved.backup().restore();
      expectBackup();
    }
  }

  private void expectBackup() {
    rows.clear();
    rows.putAll(saved.rows());
    noteCount = saved.notes();
    unique = saved.unique();
    migrated = saved.migrated();
    if (newer != null) {
      expectNewerModel();
    }
    resume();
  }

  private Paged firstPage() {
    DrawnQuery query = DrawnQuery.draw(random);
    return new Paged(query, List.copyOf(rows.values()), query.on(any().table).page(2));
  }

  /** A token may be refused after a deployment or a restore. */
  private void resume() {
    try {
      finish(paused);
    } catch (E2dbException e) {
      if (e.reason() != Reason.BAD_CURSOR && e.reason() != Reason.COMPACTED) {
        throw e;
      }
    }
    paused = firstPage();
  }

  private void finish(Paged paged) {
    // The number of pages must not change the later steps.
    Random choices = new Random(random.nextLong());
    Page<? extends Item> page = paged.first();
    List<Item> found = new ArrayList<>(page.rows());
    while (page.next().isPresent() && found.size() <= IDS) {
      String token = page.next().orElseThrow();
      DeployedService<?> service = serving().get(choices.nextInt(serving().size()));
      page = paged.query().on(service.table).page(2, token);
      found.addAll(page.rows());
    }
    paged.query().verify(paged.rows(), found);
  }
}
