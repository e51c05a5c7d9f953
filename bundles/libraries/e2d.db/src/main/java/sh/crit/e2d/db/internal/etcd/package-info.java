/** Sends requests to etcd, and manages the connections to its members. */
package sh.crit.e2d.db.internal.etcd;
