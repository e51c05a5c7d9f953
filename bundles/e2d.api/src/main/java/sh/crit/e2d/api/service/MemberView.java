package sh.crit.e2d.api.service;

import java.util.Optional;
import sh.crit.e2d.api.model.Stance;

/**
 * A member of the cluster, as it is shown to operators.
 *
 * @param name the member's name; empty until it has started
 * @param id the member ID, in hexadecimal
 * @param peerUrl its first peer URL
 * @param clientUrl its first client URL, empty until it has started
 * @param role its role in the cluster
 * @param status whether it is reachable and healthy
 * @param revision the revision that it reports; 0 if it did not answer
 * @param dbSize the size of its database file in bytes, 0 if it did not answer
 * @param stance the mode that the operator has set for its node; empty if the node has not reported
 *     its mode recently, or runs an e2d version that does not report it
 * @param ailment its health problem, in one sentence; empty if none is known
 * @param zone the zone of its machine; empty if it is not known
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
  /** Treats a zone of null as unknown. */
  public MemberView {
    zone = zone == null ? "" : zone;
  }

  /** Whether the member's etcd has answered. An unhealthy member may still answer. */
  public boolean answers() {
    return status == Status.HEALTHY || (status == Status.SICK && revision > 0);
  }

  /** Returns a copy with this zone. */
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

  /** Whether a member is reachable and healthy. */
  public enum Status {
    HEALTHY,
    UNREACHABLE,
    UNSTARTED,
    /** The member has a health problem that affects its clients. */
    SICK,
    /** The member accepts only local clients, so e2d cannot query it from another machine. */
    UNKNOWN
  }
}
