package sh.crit.e2d.snapshot.internal.incremental.merge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;

/**
 * Decides which chunks are merged. A merged chunk holds an aligned block of original chunks: their
 * count is a power of two, and the block begins after a multiple of that count. So if two nodes
 * merge at the same time, either one result contains the other, or they do not overlap.
 */
public final class MergePlan {
  /**
   * A block that can still grow is merged only when its number of chunks is a power of this value,
   * so that each change is uploaded only a few times.
   */
  static final int FAN = 16;

  public static final long MAX_ORIGINALS = 4096;

  private final ToLongFunction<Chunk> size;
  private final List<List<Chunk>> groups = new ArrayList<>();

  private MergePlan(ToLongFunction<Chunk> size) {
    this.size = size;
  }

  /**
   * Returns the groups to merge.
   *
   * @param chunks the beginning of a chain
   */
  static List<List<Chunk>> of(List<Chunk> chunks, ToLongFunction<Chunk> size) {
    MergePlan plan = new MergePlan(size);
    plan.divide(chunks, MAX_ORIGINALS, true);
    return plan.groups;
  }

  /**
   * Plans blocks of {@code count} originals. {@code largest} means that no larger block will ever
   * hold them.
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
