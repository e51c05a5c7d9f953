package sh.crit.e2d.internal.node;

/**
 * Marks the service of a node that manages its cluster: it finds peers, decides on steps and
 * accepts all commands. A companion only observes, so it does not register this service.
 */
public interface ClusterManager extends NodeService {}
