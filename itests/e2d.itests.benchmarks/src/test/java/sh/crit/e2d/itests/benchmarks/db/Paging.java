package sh.crit.e2d.itests.benchmarks.db;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import sh.crit.e2d.db.Page;
import sh.crit.e2d.db.Query;

/** Reads 100,000 rows page by page; run it with a heap that is too small for all. */
public final class Paging {
  private static final int PAGE = 1000;

  private Paging() {}

  /** Writes the figures to the named file. */
  public static void main(String[] arguments) throws IOException {
    Files.writeString(Path.of(arguments[0]), run() + "\n");
  }

  private static String run() {
    Bench bench = new Bench();
    bench.start();
    try {
      bench.fill(Bench.ROWS);
      long begin = System.nanoTime();
      long most = 0;
      Query<Bench.Row> query = bench.rows.query().orderBy("number");
      Page<Bench.Row> page = query.page(PAGE);
      long rows = page.rows().size();
      while (page.next().isPresent()) {
        page = query.page(PAGE, page.next().get());
        rows += page.rows().size();
        Runtime runtime = Runtime.getRuntime();
        if (rows % (10 * PAGE) == 0) {
          System.gc();
          most = Math.max(most, runtime.totalMemory() - runtime.freeMemory());
        }
      }
      return rows
          + " rows in pages of "
          + PAGE
          + ": "
          + (System.nanoTime() - begin) / 1_000_000
          + " ms, at most "
          + (most >> 20)
          + " MiB in use, heap of "
          + (Runtime.getRuntime().maxMemory() >> 20)
          + " MiB";
    } finally {
      bench.stop();
    }
  }
}
