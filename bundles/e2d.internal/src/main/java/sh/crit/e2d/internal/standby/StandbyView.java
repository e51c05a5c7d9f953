package sh.crit.e2d.internal.standby;

/**
 * The role and state of a cluster that has a standby, is one, or was one.
 *
 * @param store the store of the other cluster; empty if it is not known
 * @param revision the last revision of the primary that this cluster has; 0 if it is not known
 * @param revisionsBehind how many more the primary has reported; 0 unless this is a standby
 * @param secondsBehind the age of the primary's last state that this cluster is known to have; 0
 *     unless this is a standby
 * @param summary all this in one line
 * @param problem what needs an operator, in one line; empty for nothing
 * @param refusesClients whether this standby serves no reads, because its users may be outdated
 */
public record StandbyView(
    Role role,
    String store,
    long revision,
    long revisionsBehind,
    double secondsBehind,
    String summary,
    String problem,
    boolean refusesClients) {

  /** The roles of a cluster. */
  public enum Role {
    /** It takes writes. */
    PRIMARY,
    /** It applies the changes of another cluster. */
    STANDBY,
    /** It accepts no writes, because a failover to another cluster is in progress or complete. */
    FENCED
  }
}
