package sh.crit.e2d.snapshot.internal.incremental;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.snapshot.internal.incremental.ChangePath.delete;
import static sh.crit.e2d.snapshot.internal.incremental.ChangePath.nested;
import static sh.crit.e2d.snapshot.internal.incremental.ChangePath.put;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.Replication.Changes;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;

/** The program that {@link LargeRevisionsTest} runs in a small heap. */
final class LargeRevisions {
  private static final String LONG = "x".repeat(4000);
  private static final String MEGABYTE = "x".repeat(1_000_000);

  private LargeRevisions() {}

  public static void main(String[] arguments) throws Exception {
    try (ChangePath path = new ChangePath(Path.of(arguments[0]))) {
      path.record();
      endLeaseAmongOtherKeys(path);
      keepValues(path);
      deleteLongKeysByShortRanges(path);
      path.send(nested(operations(0, 30_000, i -> put("many" + i, "", 0))));
      path.send(delete("many", "manz"), delete("r", "\0"), put("r00007" + LONG, "again", 0));
      long last = path.bench.etcd.put("later", "write");
      path.record();

      path.assertRestored("the restored etcd");
      for (Chunk chunk : path.chain().chunks()) {
        Changes changes = path.read(chunk);
        path.mirror.apply(path.state(), changes.revisions(), changes.ttls());
        assertEquals(Optional.empty(), path.mirror.localChange(path.state()));
      }
      path.assertMirrored(last, "the standby");
    }
  }

  private static void endLeaseAmongOtherKeys(ChangePath path) throws E2dException {
    long lease = path.bench.etcd.grant(3600);
    for (int i = 0; i < 10_000; i += 250) {
      path.send(
          nested(operations(i, 250, n -> put("r%05d".formatted(n) + LONG, "", n % 2 * lease))));
    }
    path.bench.etcd.revoke(lease);
  }

  /** The request has a kilobyte, and its revision is larger than the heap. */
  private static void keepValues(ChangePath path) throws E2dException {
    for (int i = 0; i < 42; i++) {
      path.send(put("value" + i, MEGABYTE, 0));
    }
    IntFunction<RequestOp> again =
        i ->
            put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("value" + i))
                    .setIgnoreValue(true));
    path.send(nested(operations(0, 42, again)));
  }

  private static void deleteLongKeysByShortRanges(ChangePath path) throws E2dException {
    for (int i = 0; i < 6; i++) {
      path.send(put("k" + i + MEGABYTE, "", 0), put("k" + i + "y", "stays", 0));
    }
    path.send(put("k", "", 0), nested(operations(0, 6, i -> delete("k" + i, "k" + i + "y"))));
  }

  private static List<RequestOp> operations(int from, int count, IntFunction<RequestOp> each) {
    return IntStream.range(from, from + count).mapToObj(each).toList();
  }
}
