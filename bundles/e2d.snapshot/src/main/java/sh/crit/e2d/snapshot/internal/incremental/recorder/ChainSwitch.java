package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainFolder;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkReader;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * Switches a recording to the chain of a new backup. A chain is the sequence of chunks (stored
 * batches of changes) after one backup. The new chain must begin at the revision at which its
 * backup began, which may be long ago. The changes since then are copied from the previous chain,
 * so that etcd does not have to send them again. The copy is made in short steps, and recording to
 * the previous chain continues between them. Not thread-safe.
 */
public final class ChainSwitch {
  /** The time limit of a step, so that the recorder soon returns to reading its etcd watch. */
  private static final Duration STEP = Duration.ofMillis(500);

  /**
   * The minimum number of chunks per step. The previous chain grows by one chunk between two steps,
   * so the copy catches up.
   */
  private static final int MIN_CHUNKS = 2;

  private final ChainRecording target;
  private final ChunkStore chunks;
  private final InstantSource clock;
  private final ChainRecording.RecentTimes times;
  private boolean begun;

  ChainSwitch(
      ChainRecording target,
      ChunkStore chunks,
      InstantSource clock,
      ChainRecording.RecentTimes times) {
    this.target = target;
    this.chunks = chunks;
    this.clock = clock;
    this.times = times;
  }

  public ChainRecording target() {
    return target;
  }

  /** Whether copying has begun. */
  public boolean hasBegun() {
    return begun;
  }

  /**
   * Copies and stores some changes.
   *
   * @return whether the new chain has caught up with the previous chain
   */
  boolean step(Catalog catalog, ChainRecording source) throws E2dException {
    // Do not switch until the previous chain has reached the start of the new one, because a
    // standby needs every revision.
    if (!source.isConfirmed() || source.reach() < target.reach()) {
      return false;
    }
    begun = true;
    Instant begin = clock.instant();
    Optional<OwnMember.Position> position = Optional.empty();
    List<Place> left = left(catalog, source);
    int done = 0;
    while (done < left.size()
        && (done < MIN_CHUNKS
            || Duration.between(begin, clock.instant()).abs().compareTo(STEP) < 0)) {
      position = copy(catalog, left.get(done++), source.stored());
      if (target.isFull()) {
        target.flush(catalog, chunks, position);
      }
    }
    if (done == left.size()) {
      target.takePending(source, times, chunks.spool());
      if (target.reach() != source.reach()) {
        throw ChainRecording.gap(source.base(), target.reach(), "a chunk is missing");
      }
    }
    if (!target.idle()) {
      target.flush(catalog, chunks, position);
    }
    return done == left.size();
  }

  /** Returns the chunks of the previous chain that have revisions which the new chain lacks. */
  private List<Place> left(Catalog catalog, ChainRecording source) throws E2dException {
    if (source.stored() < target.from()) {
      return List.of();
    }
    List<Place> places = ChainFolder.list(catalog, source.base().id()).places();
    int first = 0;
    while (first + 1 < places.size() && places.get(first + 1).from() <= target.from()) {
      first++;
    }
    // Skip chunks beyond the end of this node's recording. Another node wrote them, and they were
    // not compared with this node's etcd member.
    return places.stream().skip(first).filter(p -> p.number() <= source.chunks()).toList();
  }

  /**
   * Adds the changes of a chunk to the new chain, and returns the raft log position that they
   * reach.
   */
  private Optional<OwnMember.Position> copy(Catalog catalog, Place place, long stored)
      throws E2dException {
    List<Revision> revisions = new ArrayList<>();
    ChunkReader.Sink sink =
        new ChunkReader.Sink() {
          @Override
          public void revision(Revision next) {
            if (next.number() >= target.from() && next.number() <= stored) {
              revisions.add(next);
            }
          }

          @Override
          public void lease(long id, long ttlSeconds) {
            target.lease(id, ttlSeconds);
          }
        };
    Chunk chunk = chunks.read(catalog.store(), catalog.names().chunk(place), sink);
    if (!chunk.place().equals(place) || (chunks.encrypted() && !chunk.sealed())) {
      throw ChainRecording.gap(target.base(), target.reach(), chunk.object() + " does not fit");
    }
    for (Revision revision : revisions) {
      target.take(revision, times);
    }
    Chunk.Head head = chunk.head();
    return Optional.of(new OwnMember.Position(head.term(), head.index(), head.to()));
  }
}
