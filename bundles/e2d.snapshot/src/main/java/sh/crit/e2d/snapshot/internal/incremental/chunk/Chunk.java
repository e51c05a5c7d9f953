package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.time.Instant;
import java.util.List;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;

/**
 * The metadata of a chunk, which is a stored batch of changes, after it was read and found
 * complete. A chunk is either an original, as recorded, or is merged from several originals. A
 * merged chunk takes its start from its first original, and its end and hash from its last
 * original.
 *
 * @param object the chunk's name in the store
 * @param sha256 the hash of its content, hexadecimal
 * @param sealed whether it was encrypted
 * @param bytes its unpacked size
 * @param ends one entry for each original that it holds
 */
public record Chunk(
    String object, Head head, String sha256, boolean sealed, long bytes, List<End> ends) {

  /**
   * The end of an original chunk: its last revision, with that revision's time and raft position.
   */
  public record End(long revision, long millis, long term, long index) {}

  /** Describes the merged object that holds these adjacent chunks. */
  public static Chunk merged(String object, List<Chunk> parts) {
    Head first = parts.get(0).head();
    Chunk end = parts.get(parts.size() - 1);
    Head last = end.head();
    return new Chunk(
        object,
        new Head(
            first.base(),
            first.clusterId(),
            first.number(),
            first.from(),
            last.to(),
            first.first(),
            last.last(),
            last.term(),
            last.index(),
            first.previous()),
        end.sha256(),
        parts.stream().allMatch(Chunk::sealed),
        parts.stream().mapToLong(Chunk::bytes).sum(),
        parts.stream().flatMap(part -> part.ends().stream()).toList());
  }

  public BackupObjectNames.Place place() {
    return new BackupObjectNames.Place(
        head.base(), head.number(), head.from(), head.number() + ends.size() - 1);
  }

  public boolean continues(Chunk before) {
    return head.base().equals(before.head.base())
        && head.clusterId() == before.head.clusterId()
        && head.number() == before.place().last() + 1
        && head.from() == before.head.to() + 1
        && head.previous().equals(before.sha256);
  }

  /**
   * The header of a chunk. The chunks after one full backup form a chain.
   *
   * @param base the ID of the backup that the chain follows
   * @param number the chunk's number in the chain, starting at 1
   * @param from the chunk's first revision
   * @param to the chunk's last revision
   * @param first when the first revision was observed, to the millisecond
   * @param last when the last revision was observed
   * @param term a raft term that the chain reaches with this chunk; 0 if unknown
   * @param index a raft index up to which the chain is complete; 0 if unknown
   * @param previous the SHA-256 of the previous chunk; for the first chunk, that of the backup
   */
  public record Head(
      String base,
      long clusterId,
      long number,
      long from,
      long to,
      Instant first,
      Instant last,
      long term,
      long index,
      String previous) {
    BackupObjectNames.Place place() {
      return new BackupObjectNames.Place(base, number, from, number);
    }
  }
}
