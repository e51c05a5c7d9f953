/** Building a data directory from backups. */
package sh.crit.e2d.internal.etcd.restore;
