/** Watches of keys in etcd, and of rows. */
package sh.crit.e2d.db.internal.watch;
