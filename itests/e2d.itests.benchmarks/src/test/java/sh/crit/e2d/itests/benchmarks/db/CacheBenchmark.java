package sh.crit.e2d.itests.benchmarks.db;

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
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import sh.crit.e2d.db.cache.Cache;

/** Gets rows by their keys from a cache. */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
public class CacheBenchmark {
  /** The cache of a filled table. */
  @State(Scope.Benchmark)
  public static class Filled {
    private final String[] keys = new String[Bench.GROUP];
    private Cache<Bench.Row> cache;
    private int next;

    @Setup(Level.Trial)
    public void fill(Bench bench) {
      bench.fill(20 * Bench.GROUP);
      cache = bench.rows.cache();
      for (int i = 0; i < keys.length; i++) {
        keys[i] = Bench.row(20L * i).id();
      }
    }

    @TearDown(Level.Trial)
    public void close() {
      cache.close();
    }
  }

  @Benchmark
  public Object e2dbCachedRow(Filled filled) {
    filled.next = (filled.next + 1) % Bench.GROUP;
    return filled.cache.get(filled.keys[filled.next]).orElseThrow();
  }
}
