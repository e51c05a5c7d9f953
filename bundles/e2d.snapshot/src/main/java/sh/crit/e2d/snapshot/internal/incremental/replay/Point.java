package sh.crit.e2d.snapshot.internal.incremental.replay;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * A state that can be restored: a backup, plus the changes up to a revision.
 *
 * @param chain the backup and the changes that follow it
 * @param revision the revision up to which the changes are replayed
 * @param exact whether the result must have exactly that revision; false for a state that was
 *     selected by time, whose backup may already contain a later revision
 */
public record Point(Chain chain, long revision, boolean exact) {
  public static Point of(Entry backup) {
    Chain alone = new Chain(backup, List.of(), Optional.empty());
    return new Point(alone, backup.origin().revision(), false);
  }

  /** Returns the permanent ID of this state, which is the backup's ID if nothing is replayed. */
  public String id() {
    String base = chain.base().id();
    return replays() ? new PointId(base, OptionalLong.of(revision)).toString() : base;
  }

  public Point withBaseAt(String object) {
    Chain copied = new Chain(chain.base().at(object), chain.chunks(), chain.broken());
    return new Point(copied, revision, exact);
  }

  /** Returns the same state, but allows the backup to already contain a later revision. */
  public Point orLater() {
    return revision > chain.base().origin().revision() ? new Point(chain, revision, false) : this;
  }

  /** Returns the last raft log position that this state is known to cover; 0 if unknown. */
  public OwnMember.Position position() {
    return chain.position(revision);
  }

  public boolean replays() {
    return exact || revision > chain.base().origin().revision();
  }
}
