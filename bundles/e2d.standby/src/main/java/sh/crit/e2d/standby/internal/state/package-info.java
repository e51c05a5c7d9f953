/** The role of a cluster, as etcd, the stores and the node keep it. */
package sh.crit.e2d.standby.internal.state;
