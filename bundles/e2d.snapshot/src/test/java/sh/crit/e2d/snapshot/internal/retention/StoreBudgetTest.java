package sh.crit.e2d.snapshot.internal.retention;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DiskSpace;

/** Lets other files fill random disks step by step, and checks every decision on the way. */
class StoreBudgetTest {
  private static final long MIB = 1 << 20;

  private record Setup(
      long seed, long size, long database, long threshold, boolean etcd, long held, long next) {
    static Setup of(long seed) {
      SplittableRandom random = new SplittableRandom(seed);
      long size = (random.nextLong(200, 400) * MIB) << random.nextInt(14);
      long database = random.nextLong(size / 10) >> random.nextInt(10);
      long threshold = size / 20 * random.nextInt(4);
      long next = 1 + database / random.nextInt(1, 10);
      long held = Math.min(size / 2, next * random.nextInt(70));
      return new Setup(
          seed, size, database, threshold, threshold == 0 || random.nextBoolean(), held, next);
    }

    StoreBudget with(long free) {
      DiskSpace disk = DiskSpace.of(size, free, held, database, threshold);
      return new StoreBudget(etcd ? disk : disk.withoutEtcd(), held, next);
    }

    long step() {
      return size / 499;
    }

    long log() {
      return Math.min(384 * MIB, size / 4);
    }

    long reserve() {
      return threshold + log() + (etcd ? database : 0);
    }

    long needsMetBy(long free) {
      return Stream.of(
              etcd && free >= Math.min(log(), DiskReserve.TO_BEGIN),
              etcd && free >= log(),
              etcd && free >= log() + database,
              free >= threshold,
              free >= reserve())
          .filter(met -> met)
          .count();
    }
  }

  private static void always(BiPredicate<Setup, Long> property) {
    for (long seed = 0; seed < 500; seed++) {
      Setup setup = Setup.of(seed);
      for (long free = setup.size() - setup.held() - setup.database();
          free >= 0;
          free -= setup.step()) {
        if (!property.test(setup, free)) {
          fail(setup + " with " + free + " bytes free");
        }
      }
    }
  }

  @Test
  void theBudgetNeverGrowsAsTheDiskFills() {
    always((setup, free) -> setup.with(free).limit() <= setup.with(free + setup.step()).limit());
  }

  @Test
  void theWarningNeverEndsAsTheDiskFills() {
    always((setup, free) ->
        setup.with(free).isTightFor(setup.held())
            || !setup.with(free + setup.step()).isTightFor(setup.held()));
  }

  @Test
  void backupsMayUseEverythingButTheReserve() {
    always((setup, free) -> setup.with(free).disk().balance() == free - setup.reserve());
  }

  @Test
  void noMoreIsDeletedThanTheReserveAndTheNextBackupNeed() {
    always((setup, free) -> {
      long enough = setup.reserve() + 2 * setup.next() + DiskReserve.LOG_FILE;
      return setup.with(free).deletion().stream()
          .allMatch(due -> due.wanted() > 0 && free + due.wanted() <= enough);
    });
  }

  @Test
  void everyDeletionMeetsANeedOrLetsBackupsGoOn() {
    always((setup, free) ->
        setup.with(free).deletion().stream()
            .map(due -> free + due.least())
            .allMatch(after ->
                setup.needsMetBy(after) > setup.needsMetBy(free)
                    || after >= setup.reserve() + setup.next()));
  }

  @Test
  void aNeedThatCannotBeMetDoesNotHideASmallerOne() {
    always((setup, free) ->
        free >= setup.reserve()
            || setup.needsMetBy(free + setup.with(free).deletion().orElseThrow().least() - 1)
                == setup.needsMetBy(free));
  }
}
