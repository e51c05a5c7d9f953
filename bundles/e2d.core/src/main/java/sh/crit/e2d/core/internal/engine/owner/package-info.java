/** Finds out whether this node's cluster owns the backup store, and whether its etcd may start. */
package sh.crit.e2d.core.internal.engine.owner;
