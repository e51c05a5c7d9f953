/** The client of etcd clusters, in the types of our own API. */
package sh.crit.e2d.etcd.client.internal;
