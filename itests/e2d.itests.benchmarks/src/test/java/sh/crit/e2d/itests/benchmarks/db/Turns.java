package sh.crit.e2d.itests.benchmarks.db;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Runs the benchmarks of e2db and of jetcd in turns of a tenth of a second. JMH runs one after the
 * other, and the speed of a virtual machine may change by a third in between.
 */
public final class Turns {
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int TURNS = 15;
  private static final int WARMING = 5;
  private static final int ROUNDS = 3;

  private Turns() {}

  /** Writes the figures of find, insert or newest to the named file. */
  public static void main(String[] arguments) throws Exception {
    Bench bench = new Bench();
    bench.start();
    try {
      Files.write(Path.of(arguments[1]), run(arguments[0], bench));
    } finally {
      bench.stop();
    }
  }

  private static List<String> run(String name, Bench bench) throws Exception {
    if (name.equals("insert")) {
      InsertBenchmark insert = new InsertBenchmark();
      return compare(
          name,
          () -> insert.e2dbInsertWithThreeIndexes(bench),
          () -> insert.rawTransactionOfOneKey(bench));
    }
    if (name.equals("find")) {
      FindBenchmark find = new FindBenchmark();
      FindBenchmark.Filled filled = new FindBenchmark.Filled();
      filled.fill(bench);
      return compare(
          name,
          () -> find.e2dbThousandRowsByIndex(bench, filled),
          () -> find.rawRangeOfTheSameBytes(bench, filled));
    }
    NewestBenchmark newest = new NewestBenchmark();
    NewestBenchmark.Filled filled = new NewestBenchmark.Filled();
    filled.fill(bench);
    Callable<?> raw = () -> newest.rawRangeOfTheSameRows(bench, filled);
    List<String> lines = compare(name, () -> newest.e2dbNewestRows(bench, filled), raw);
    lines.add(round("newest, at first", () -> newest.e2dbNewestRowsAtFirst(bench, filled), raw));
    return lines;
  }

  private static List<String> compare(String name, Callable<?> e2db, Callable<?> raw)
      throws Exception {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < WARMING + ROUNDS; i++) {
      lines.add(round(i < WARMING ? name + ", warming up" : name, e2db, raw));
    }
    return lines;
  }

  private static String round(String name, Callable<?> e2db, Callable<?> raw) throws Exception {
    double ours = 0;
    double theirs = 0;
    for (int i = 0; i < TURNS; i++) {
      ours += micros(e2db) / TURNS;
      theirs += micros(raw) / TURNS;
    }
    return String.format(
        Locale.ROOT, "%s: e2db %.0f us, jetcd %.0f us: %.2f", name, ours, theirs, ours / theirs);
  }

  private static double micros(Callable<?> work) throws Exception {
    long begin = System.nanoTime();
    int calls = 0;
    do {
      work.call();
      calls++;
    } while (System.nanoTime() - begin < TURN_NANOS);
    return (System.nanoTime() - begin) / 1000.0 / calls;
  }
}
