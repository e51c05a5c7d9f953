package sh.crit.e2d.ownership.history;

/** Where a cluster's next backup goes. A timeline is a numbered sequence of backups. */
public enum TimelineChoice {
  /** To the current timeline of the history that restores use. */
  CONTINUES,
  /** To a new timeline, which restores use as soon as the backup is verified. */
  BEGINS,
  /**
   * To a new timeline, because a clone has taken the store. Until that timeline exists, the clone
   * must add nothing to the timeline of its original.
   */
  FORKS,
  /** To a diverged timeline, which no restore uses automatically. */
  DIVERGED;

  /**
   * Chooses the timeline.
   *
   * @param before the cluster's relation to the history before the owner's record was checked
   * @param after the relation after that check
   * @param owns whether the record names the cluster
   * @param ordered whether the operator wants restores to use this cluster
   */
  public static TimelineChoice of(
      HistoryRule.Head head,
      HistoryRelation before,
      HistoryRelation after,
      boolean owns,
      boolean ordered) {
    if (head == HistoryRule.Head.NONE) {
      return after instanceof HistoryRelation.Diverged && !ordered ? DIVERGED : BEGINS;
    }
    boolean continues = after instanceof HistoryRelation.Continues;
    if (!needsOwnership(head, ordered)) {
      return continues ? CONTINUES : DIVERGED;
    }
    if (!owns) {
      return DIVERGED;
    }
    if (!continues) {
      return BEGINS;
    }
    return ordered && before.is(HistoryRelation.Reason.CLONE) ? FORKS : CONTINUES;
  }

  /** Whether the choice depends on the record. The author of the last backup can do without. */
  public static boolean needsOwnership(HistoryRule.Head head, boolean ordered) {
    return head != HistoryRule.Head.NONE && (ordered || head != HistoryRule.Head.SAME_ID);
  }
}
