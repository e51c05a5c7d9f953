package sh.crit.e2d.itests.benchmarks.db;

import io.etcd.jetcd.ByteSequence;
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

/** Finds a thousand rows by an index, and compares that with reading a range of the same size. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(2)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
public class FindBenchmark {
  /** The table, filled. */
  @State(Scope.Benchmark)
  public static class Filled {
    private int group;

    @Setup(Level.Trial)
    public void fill(Bench bench) {
      bench.fill(20 * Bench.GROUP);
    }

    int next() {
      group = (group + 1) % 20;
      return group;
    }
  }

  @Benchmark
  public Object e2dbThousandRowsByIndex(Bench bench, Filled filled) {
    var found = bench.rows.find(Bench.Row::group, filled.next());
    check(found.size());
    return found;
  }

  @Benchmark
  public Object rawRangeOfTheSameBytes(Bench bench, Filled filled) throws Exception {
    int group = filled.next();
    String part = (char) ('a' + String.valueOf(group).length() - 1) + "" + group;
    ByteSequence prefix = Bench.bytes("/e2db/default/data/row/index/group/" + part + "+");
    var found =
        bench.raw.getKVClient().get(prefix, GetOption.builder().isPrefix(true).build()).get();
    check(found.getKvs().size());
    return found;
  }

  private static void check(int rows) {
    if (rows != Bench.GROUP) {
      throw new IllegalStateException(rows + " rows");
    }
  }
}
