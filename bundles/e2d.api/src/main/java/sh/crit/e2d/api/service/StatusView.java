package sh.crit.e2d.api.service;

import java.util.List;

/**
 * The state of this node and its cluster. Only e2d creates it, and later versions may add
 * components.
 *
 * @param node the name of this node
 * @param clusterId the cluster's ID in hexadecimal; empty if there is no cluster yet
 * @param members the members of the cluster; empty if no quorum answers
 * @param leader the name of the leader; empty if it is unknown
 * @param etcdVersion the version of this node's etcd
 * @param clientUrl the client URL that this node advertises. On a companion, it is the URL of the
 *     member that the companion reads, and empty while there is none
 * @param warnings the problems that an operator should solve
 * @param alarms the warnings because of which etcd accepts no writes
 */
public record StatusView(
    String node,
    String clusterId,
    List<MemberView> members,
    String leader,
    String etcdVersion,
    String clientUrl,
    List<String> warnings,
    List<String> alarms) {
  public StatusView {
    members = List.copyOf(members);
    warnings = List.copyOf(warnings);
    alarms = List.copyOf(alarms);
  }
}
