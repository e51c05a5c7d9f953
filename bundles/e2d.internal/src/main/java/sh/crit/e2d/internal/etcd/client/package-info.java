/** Requests to etcd's members. */
package sh.crit.e2d.internal.etcd.client;
