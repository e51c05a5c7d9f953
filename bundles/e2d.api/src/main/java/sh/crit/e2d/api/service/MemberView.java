package sh.crit.e2d.api.service;

import java.util.Optional;
import sh.crit.e2d.api.model.Stance;

/**
 * A member of the cluster, for operators.
 *
 * @param name empty until the member has started
 * @param id hexadecimal
 * @param peerUrl its first peer URL
 * @param clientUrl its first client URL, empty until it has started
 * @param role its role in the cluster
 * @param status whether it answers and is well
 * @param revision etcd's revision there, 0 if it did not answer
 * @param dbSize the size of its database file in bytes, 0 if it did not answer
 * @param stance the state that the operator has set for its node; empty if the node has not sent it
 *     recently or its version does not
 * @param ailment what is wrong with it, in one sentence; empty if nothing is known to be
 * @param zone that of its machine; empty if it is not known
 */
public record MemberView(
    String name,
    String id,
    String peerUrl,
    String clientUrl,
    Role role,
    Status status,
    long revision,
    long dbSize,
    Optional<Stance> stance,
    String ailment,
    String zone) {
  /** Earlier versions send no zone. */
  public MemberView {
    zone = zone == null ? "" : zone;
  }

  /** Whether its etcd has answered, which that of a sick member may or may not do. */
  public boolean answers() {
    return status == Status.HEALTHY || (status == Status.SICK && revision > 0);
  }

  /** The same in a zone. */
  public MemberView inZone(String known) {
    return new MemberView(
        name, id, peerUrl, clientUrl, role, status, revision, dbSize, stance, ailment, known);
  }

  /** The role of a member in its cluster. */
  public enum Role {
    LEADER,
    VOTER,
    LEARNER
  }

  /** Whether a member answers and is well. */
  public enum Status {
    HEALTHY,
    UNREACHABLE,
    UNSTARTED,
    /** It has an ailment that impairs it. */
    SICK,
    /** It serves clients only on its own machine, so a companion elsewhere cannot ask it. */
    UNKNOWN
  }
}
