package sh.crit.e2d.itests.benchmarks.db;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Warmup;

/** Inserts a row with three indexes, and compares that with one transaction of jetcd. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(2)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
public class InsertBenchmark {
  private static long next = 0;

  @Benchmark
  public Object e2dbInsertWithThreeIndexes(Bench bench) {
    return bench.rows.insert(Bench.row(next++));
  }

  /** Writes one key if it does not exist. */
  @Benchmark
  public Object rawTransactionOfOneKey(Bench bench) throws Exception {
    return raw(bench, 1);
  }

  /** The same keys and bytes that the insert writes. */
  @Benchmark
  public Object rawTransactionOfFourKeys(Bench bench) throws Exception {
    return raw(bench, 4);
  }

  private static Object raw(Bench bench, int keys) throws Exception {
    long number = next++;
    ByteSequence key = Bench.bytes(String.format("/raw/row/row-%09d", number));
    ByteSequence value = Bench.value(number);
    Op[] puts = new Op[keys];
    for (int i = 0; i < keys; i++) {
      ByteSequence at =
          i == 0 ? key : Bench.bytes(String.format("/raw/index/%d/%d+row-%09d", i, number, number));
      puts[i] = Op.put(at, value, PutOption.DEFAULT);
    }
    Txn txn = bench.raw.getKVClient().txn();
    return txn.If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0)))
        .Then(puts)
        .commit()
        .get();
  }
}
