package sh.crit.e2d.internal.node;

/**
 * A marker interface for a node that manages its cluster: it finds peers, decides what to do, and
 * accepts all commands. A companion only observes an externally managed etcd, so it does not
 * register this service.
 */
public interface ClusterManager extends NodeService {}
