package sh.crit.e2d.itests.benchmarks.db;

import io.etcd.jetcd.options.GetOption;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Finds the last 20 of many rows, and compares that with reading just these. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
public class NewestBenchmark {
  private static final int NEWEST = 20;

  /** The table, filled. */
  @State(Scope.Benchmark)
  public static class Filled {
    @Setup(Level.Trial)
    public void fill(Bench bench) {
      bench.fill(2 * Bench.ROWS);
    }
  }

  @Benchmark
  public Object e2dbNewestRows(Bench bench, Filled filled) {
    var found = bench.rows.query().orderBy(Bench.Row::number).reverse().limit(NEWEST).list();
    check(found.size());
    return found;
  }

  /** A table that was just opened does not know yet where its last rows begin. */
  @Benchmark
  public Object e2dbNewestRowsAtFirst(Bench bench, Filled filled) {
    var rows = bench.db.table(Bench.Row.class);
    var found = rows.query().orderBy(Bench.Row::number).reverse().limit(NEWEST).list();
    check(found.size());
    return found;
  }

  @Benchmark
  public Object rawRangeOfTheSameRows(Bench bench, Filled filled) throws Exception {
    String index = "/e2db/default/data/row/index/number/";
    GetOption toEnd = GetOption.builder().withRange(Bench.bytes(index + "z")).build();
    int first = 2 * Bench.ROWS - NEWEST;
    var found = bench.raw.getKVClient().get(Bench.bytes(index + "f" + first), toEnd).get();
    check(found.getKvs().size());
    return found;
  }

  private static void check(int rows) {
    if (rows != NEWEST) {
      throw new IllegalStateException(rows + " rows");
    }
  }
}
