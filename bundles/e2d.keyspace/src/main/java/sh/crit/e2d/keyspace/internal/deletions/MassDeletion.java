package sh.crit.e2d.keyspace.internal.deletions;

import java.time.Instant;
import java.util.Locale;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.MassDeletionView;

/** A detected mass deletion: the deleted keys, and the scope that they belong to. */
record MassDeletion(DeletionScope scope, DeletedKeys keys) {
  /**
   * Builds the view. Its undelete command specifies a revision rather than a time, because a
   * revision is exact and the same on all nodes.
   *
   * @param undoable whether the deletion's revisions belong to the cluster's current history
   * @param exact false if some deleted keys may have been mistaken for {@link LeasedKeys}, and so
   *     not counted
   */
  MassDeletionView view(boolean ended, boolean undoable, boolean exact) {
    String from = Instant.ofEpochSecond(keys.from() / 1000).toString();
    String to = Instant.ofEpochSecond((keys.to() + 999) / 1000).toString();
    String whose =
        scope.name().isEmpty()
            ? "without a common prefix"
            : "of the " + scope.kind() + " " + KeyNames.quote(scope.typedName());
    long before = keys.first() - 1;
    return new MassDeletionView(
        scope.kind(),
        scope.typedName(),
        keys.count(),
        from,
        to,
        before,
        keys.last(),
        ended,
        String.format(
            Locale.ROOT,
            "%s%,d keys %s were deleted between %s and %s",
            exact ? "" : "at least ",
            keys.count(),
            whose,
            from,
            to),
        undoable ? "e2d undelete " + scope.selection().arguments() + " --at " + before : "");
  }

  /**
   * Adapts a standby cluster's view for use on its primary, by removing the revision from the
   * undelete command. A standby has its own revisions and sees deletions late, so the primary must
   * find the state to restore from in its own history.
   */
  static MassDeletionView forPrimary(MassDeletionView own) {
    return new MassDeletionView(
        own.scope(),
        own.name(),
        own.keys(),
        own.from(),
        own.to(),
        own.revisionBefore(),
        own.lastRevision(),
        own.ended(),
        own.summary(),
        own.command().replace(" --at " + own.revisionBefore(), ""));
  }
}
