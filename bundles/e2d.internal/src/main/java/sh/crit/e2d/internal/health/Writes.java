package sh.crit.e2d.internal.health;

import static sh.crit.e2d.internal.health.ClusterCondition.HEALTHY;
import static sh.crit.e2d.internal.health.ClusterCondition.POSSIBLY_UNAVAILABLE;
import static sh.crit.e2d.internal.health.ClusterCondition.READ_ONLY;
import static sh.crit.e2d.internal.health.ClusterCondition.UNAVAILABLE;

/** Whether clients can write, and the best condition that this allows. */
public enum Writes {
  ACCEPTED(HEALTHY, "yes: the cluster accepts writes"),
  ELSEWHERE(
      HEALTHY,
      "only through other nodes: they have a quorum, but this node does not serve clients"),
  STANDBY(READ_ONLY, "no: a standby serves only reads, and clients write to its primary"),
  UNCHECKED(POSSIBLY_UNAVAILABLE, "unknown: e2d cannot query etcd, which may still serve clients"),
  MAJORITY_UNREACHABLE(
      POSSIBLY_UNAVAILABLE,
      "unknown: there was a quorum a moment ago, but most members are unreachable from here"),
  READ_FAILED(
      POSSIBLY_UNAVAILABLE,
      "unknown: there was a quorum a moment ago, but a read through this node has just failed"),
  FENCED(UNAVAILABLE, "no: a failover has blocked writes to this cluster"),
  ALARM(UNAVAILABLE, "no: etcd rejects writes while its alarm is active"),
  STANDBY_REFUSES(
      UNAVAILABLE,
      "no: this standby also refuses reads until it has the current users of its primary"),
  FORMING(UNAVAILABLE, "no: the cluster has not started yet"),
  FOREIGN_OUTAGE(
      UNAVAILABLE,
      "not from this machine: etcd is down, has lost its quorum, or is cut off from here"),
  STOPPED(UNAVAILABLE, "not through this node: its etcd is stopped"),
  NO_LEADER(UNAVAILABLE, "not through this node: its etcd has no quorum, or is electing a leader"),
  NO_MAJORITY(
      UNAVAILABLE,
      "not through this node: most nodes are unreachable. The whole cluster is down, unless a majority is up where this node cannot reach it");

  final ClusterCondition condition;
  final String text;

  Writes(ClusterCondition condition, String text) {
    this.condition = condition;
    this.text = text;
  }
}
