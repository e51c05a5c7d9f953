package sh.crit.e2d.snapshot.internal.delta;

import java.time.Instant;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;

/**
 * A chunk of changes that was read and is complete.
 *
 * @param object its name in the store
 * @param sha256 of its content, hexadecimal
 * @param sealed whether it was encrypted
 * @param bytes its size when it is unpacked
 */
record Chunk(String object, Head head, String sha256, boolean sealed, long bytes) {
  /**
   * The header of a chunk.
   *
   * @param base the id of the backup that the chain follows
   * @param number in the chain, from 1 on
   * @param from its first revision
   * @param to its last revision
   * @param first when the first revision was observed, in milliseconds
   * @param last when the last revision was observed
   * @param term a raft term that the chain reaches with this chunk; 0 if unknown
   * @param index a raft index up to which the chain is complete; 0 if unknown
   * @param previous the SHA-256 of the previous chunk, or of the backup's object in the first one
   */
  record Head(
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
      return new BackupObjectNames.Place(base, number, from);
    }
  }
}
