/** The role of a cluster, as recorded in etcd, in the backup stores and on the node's disk. */
package sh.crit.e2d.standby.internal.state;
