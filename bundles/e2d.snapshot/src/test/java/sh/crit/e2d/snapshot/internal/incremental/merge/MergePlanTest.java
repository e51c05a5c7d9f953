package sh.crit.e2d.snapshot.internal.incremental.merge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;

/** What a day with a chunk every ten seconds comes to. */
class MergePlanTest {
  @ParameterizedTest
  @ValueSource(longs = {400, 6_500, 8_200, 17_000})
  void aDayTakesFewObjectsAndUploads(long bytes) {
    List<Chunk> chain = new ArrayList<>();
    long uploaded = 0;
    for (long n = 1; n <= 8_640; n++) {
      chain.add(
          new Chunk(
              "chunk " + n,
              new Chunk.Head("", 1, n, n, n, Instant.EPOCH, Instant.EPOCH, 0, 0, ""),
              "",
              false,
              bytes,
              List.of(
                  new Chunk.End(
                      new Chunk.Head("", 1, n, n, n, Instant.EPOCH, Instant.EPOCH, 0, 0, "").to(),
                      new Chunk.Head("", 1, n, n, n, Instant.EPOCH, Instant.EPOCH, 0, 0, "")
                          .last()
                          .toEpochMilli(),
                      new Chunk.Head("", 1, n, n, n, Instant.EPOCH, Instant.EPOCH, 0, 0, "").term(),
                      new Chunk.Head("", 1, n, n, n, Instant.EPOCH, Instant.EPOCH, 0, 0, "")
                          .index()))));
      for (List<Chunk> group : MergePlan.of(n % 6 == 0 ? chain : List.of(), Chunk::bytes)) {
        Chunk merged = Chunk.merged(group.get(0).object(), group);
        assertTrue(merged.bytes() <= MergedChunks.MAX_BYTES);
        assertEquals(0, (merged.head().number() - 1) % merged.ends().size());
        int at = chain.indexOf(group.get(0));
        chain.subList(at, at + group.size()).clear();
        chain.add(at, merged);
        uploaded += merged.bytes();
      }
      assertTrue(chain.size() <= 52 + n * bytes / (MergedChunks.MAX_BYTES / 2));
    }
    assertTrue(uploaded <= 3 * 8_640 * bytes);
  }
}
