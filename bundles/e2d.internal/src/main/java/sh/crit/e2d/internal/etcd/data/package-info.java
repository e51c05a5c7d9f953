/** etcd's data directory and database. */
package sh.crit.e2d.internal.etcd.data;
