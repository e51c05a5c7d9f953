/** Calls to etcd. */
package sh.crit.e2d.db.internal.etcd;
