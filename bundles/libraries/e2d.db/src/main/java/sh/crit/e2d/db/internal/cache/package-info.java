/** Tables in memory, which are read by the same query code as tables in etcd. */
package sh.crit.e2d.db.internal.cache;
