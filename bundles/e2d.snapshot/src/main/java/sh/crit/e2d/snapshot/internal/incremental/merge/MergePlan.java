package sh.crit.e2d.snapshot.internal.incremental.merge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;

/**
 * Decides which chunks (stored batches of changes) are merged. A merged chunk holds an aligned
 * block of original chunks: their count is a power of two, and the block begins after a multiple of
 * that count. So if two nodes merge at the same time, either one result contains the other, or they
 * do not overlap.
 */
public final class MergePlan {
  /**
   * A block that may later become part of a larger one is merged only when its number of original
   * chunks is a power of this value, so that each change is uploaded only a few times.
   */
  static final int FAN = 16;

  public static final long MAX_ORIGINALS = 4096;

  private final ToLongFunction<Chunk> size;
  private final List<List<Chunk>> groups = new ArrayList<>();

  private MergePlan(ToLongFunction<Chunk> size) {
    this.size = size;
  }

  /**
   * Returns the groups of chunks to merge, each into one object.
   *
   * @param chunks consecutive chunks, beginning with the first one after a backup
   */
  static List<List<Chunk>> of(List<Chunk> chunks, ToLongFunction<Chunk> size) {
    MergePlan plan = new MergePlan(size);
    plan.divide(chunks, MAX_ORIGINALS, true);
    return plan.groups;
  }

  /**
   * Splits the chunks into blocks of {@code count} original chunks, and either plans to merge each
   * block or splits it further. {@code largest} means that no larger block will ever hold them.
   */
  private void divide(List<Chunk> chunks, long count, boolean largest) {
    Map<Long, List<Chunk>> blocks =
        chunks.stream()
            .collect(
                Collectors.groupingBy(
                    chunk -> (chunk.head().number() - 1) / count,
                    TreeMap::new,
                    Collectors.toList()));
    for (List<Chunk> block : blocks.values()) {
      if (block.size() < 2) {
        continue;
      }
      boolean fits = block.stream().mapToLong(size).sum() <= MergedChunks.MAX_BYTES;
      boolean complete = block.stream().mapToLong(chunk -> chunk.ends().size()).sum() == count;
      if (fits && complete && (largest || count == FAN || count == FAN * FAN)) {
        groups.add(block);
      } else {
        divide(block, count / 2, !fits);
      }
    }
  }
}
