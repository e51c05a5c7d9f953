package sh.crit.e2d.api.service;

import java.util.List;

/**
 * The state of this node and its cluster. Only e2d creates instances, and later versions may add
 * fields.
 *
 * @param node the name of this node
 * @param clusterId the cluster's ID in hexadecimal; empty if there is no cluster yet
 * @param members the members of the cluster; empty if no quorum answers
 * @param leader the name of the leader; empty if it is unknown
 * @param etcdVersion the version of this node's etcd
 * @param clientUrl the client URL that this node advertises. A companion, which runs no etcd,
 *     reports the URL of the member that it reads from; empty while there is no such member
 * @param warnings the problems that an operator should solve
 * @param alarms the warnings about problems that make etcd reject writes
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
