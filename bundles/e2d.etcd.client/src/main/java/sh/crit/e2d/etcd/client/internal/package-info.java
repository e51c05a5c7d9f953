/** Implements e2d's client API for etcd clusters. */
package sh.crit.e2d.etcd.client.internal;
