/** Tables in memory, which the same query code reads as etcd. */
package sh.crit.e2d.db.internal.cache;
