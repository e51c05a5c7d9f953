package sh.crit.e2d.internal.standby;

/**
 * The role and state of a cluster that has a standby, is one, or was one.
 *
 * @param store the backup store of the other cluster; empty if unknown
 * @param revision the primary's last revision that this cluster has; 0 if unknown
 * @param revisionsBehind how many later revisions the primary has reported; 0 unless this is a
 *     standby
 * @param secondsBehind the age of the newest state of the primary that this cluster is known to
 *     have; 0 unless this is a standby
 * @param summary the role and state in one line
 * @param problem a problem that needs an operator, in one line; empty if there is none
 * @param refusesClients whether this standby refuses reads, because its etcd users may be outdated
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
    /** The cluster accepts writes. */
    PRIMARY,
    /** The cluster applies the changes of another cluster. */
    STANDBY,
    /** The cluster rejects writes, because a failover to another one is in progress or complete. */
    FENCED
  }
}
