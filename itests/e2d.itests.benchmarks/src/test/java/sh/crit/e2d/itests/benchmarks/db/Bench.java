package sh.crit.e2d.itests.benchmarks.db;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import sh.crit.e2d.db.BulkWriter;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** An etcd that syncs to its disk, with a table, and both clients. */
@State(Scope.Benchmark)
public class Bench {
  static final int ROWS = 100_000;
  static final int GROUP = 1000;

  /** A row of about 200 bytes, with three indexes. */
  record Row(
      @Id String id,
      @Index int group,
      @Index String city,
      @Index long number,
      String text,
      List<String> tags) {}

  private Path dir;
  private RealEtcd etcd;
  Client raw;
  E2db db;
  E2dbTable<Row> rows;

  static Row row(long i) {
    return new Row(
        String.format("row-%09d", i),
        (int) (i / GROUP),
        "city " + i % 97,
        i,
        "a text that is as long as texts are in rows of about two hundred bytes",
        List.of("one", "two"));
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  /** The bytes of a row as the table stores them. */
  static ByteSequence value(long i) {
    Row row = row(i);
    return bytes(
        "{\"id\":\""
            + row.id()
            + "\",\"group\":"
            + row.group()
            + ",\"city\":\""
            + row.city()
            + "\",\"number\":"
            + i
            + ",\"text\":\""
            + row.text()
            + "\",\"tags\":[\"one\",\"two\"]}");
  }

  @Setup(Level.Trial)
  public void start() {
    try {
      dir =
          Files.createTempDirectory(Path.of(System.getProperty("e2db.bench.dir", "/tmp")), "etcd");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    etcd = new RealEtcd("bench", dir, "http");
    etcd.found().awaitServing();
    raw = Client.builder().endpoints(etcd.clientUrl).build();
    db = E2db.connect(E2dbConfig.of(etcd.clientUrl));
    rows = db.table(Row.class);
  }

  void fill(int count) {
    try (BulkWriter<Row> bulk = rows.bulk()) {
      for (int i = 0; i < count; i++) {
        bulk.insert(row(i));
      }
    }
  }

  @TearDown(Level.Trial)
  public void stop() {
    db.close();
    raw.close();
    etcd.close();
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
