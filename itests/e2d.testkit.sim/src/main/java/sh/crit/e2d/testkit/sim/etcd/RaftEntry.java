package sh.crit.e2d.testkit.sim.etcd;

/** A log entry. It is compared by identity, because members share entries by reference. */
public record RaftEntry(long term, RaftCommand change) {
  /** Whether it is the same entry, not just an equal one. */
  @SuppressWarnings("ReferenceEquality")
  public boolean isSame(RaftEntry other) {
    return this == other;
  }
}
