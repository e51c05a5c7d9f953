package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * A full backup and the changes that follow it without a gap. The changes are stored in objects
 * called chunks, and small chunks are later merged into larger ones.
 *
 * @param chunks the complete chunks, in order
 * @param broken why further stored chunks cannot be used; empty if the chain is whole
 */
public record Chain(Entry base, List<Chunk> chunks, Optional<E2dException> broken) {
  public Chain {
    chunks = List.copyOf(chunks);
  }

  /** Throws the {@code broken} error, if there is one. */
  public void requireWhole() throws E2dException {
    if (broken.isPresent()) {
      throw broken.get();
    }
  }

  /**
   * Returns the {@code broken} error if the remaining chunks are intact, but need a newer e2d
   * version; otherwise empty.
   */
  public Optional<E2dException> newerVersion() {
    return broken.filter(e -> e.code() == ErrorCode.FAILED);
  }

  /** Returns the last revision of the chain, or the backup's revision if there is no chunk. */
  public long reach() {
    return last().map(chunk -> chunk.head().to()).orElse(base.origin().revision());
  }

  /** Returns this chain, extended by those chunks of another chain that reach further. */
  public Chain append(Chain other) {
    List<Chunk> all = new ArrayList<>(chunks);
    other.chunks().stream().filter(chunk -> chunk.head().to() > reach()).forEach(all::add);
    return new Chain(base, all, other.broken());
  }

  /** Whether the chain has changes after the given time. */
  public boolean hasChangesAfter(Instant wanted) {
    return last().filter(chunk -> chunk.head().last().isAfter(wanted)).isPresent();
  }

  /** Returns the IDs of the backups that the chain's chunks were recorded for. */
  public Set<String> bases() {
    return chunks.stream().map(chunk -> chunk.head().base()).collect(Collectors.toSet());
  }

  /** Returns how many chunks were originally recorded, regardless of later merging. */
  public long length() {
    return chunks.stream().mapToLong(chunk -> chunk.ends().size()).sum();
  }

  /** Returns the time by which the cluster had reached the revision. Merging does not change it. */
  public Optional<Instant> time(long revision) {
    long wanted = Math.min(revision, reach());
    return chunks.stream()
        .filter(chunk -> wanted > base.origin().revision())
        .flatMap(chunk -> chunk.ends().stream())
        .filter(end -> end.revision() >= wanted)
        .findFirst()
        .map(end -> Instant.ofEpochMilli(end.millis()))
        .or(base::asOf);
  }

  /** Returns the last raft log position that the chain is known to cover; 0 if unknown. */
  public OwnMember.Position position() {
    return position(reach());
  }

  /**
   * Returns the last raft log position that the changes up to the given revision are known to
   * cover; 0 if unknown.
   */
  public OwnMember.Position position(long revision) {
    Origin origin = base.origin();
    Chunk.End last =
        chunks.stream()
            .flatMap(chunk -> chunk.ends().stream())
            .takeWhile(end -> end.revision() <= revision)
            .reduce(
                new Chunk.End(origin.revision(), 0, 0, 0),
                (previous, latter) -> latter.revision() > previous.revision() ? latter : previous);
    return last.term() == 0
        ? new OwnMember.Position(origin.term(), origin.index(), last.revision())
        : new OwnMember.Position(last.term(), last.index(), last.revision());
  }

  /** Returns the size of the chain's changes before compression. */
  public long bytes() {
    return chunks.stream().mapToLong(Chunk::bytes).sum();
  }

  public boolean hasChunks() {
    return !chunks.isEmpty();
  }

  public Optional<Chunk> last() {
    return chunks.isEmpty() ? Optional.empty() : Optional.of(chunks.get(chunks.size() - 1));
  }

  /** Returns the SHA-256 that the next chunk must specify as its predecessor. */
  public String tip() {
    return last().map(Chunk::sha256).orElse(base.stored().sha256());
  }
}
