/** Code shared by the etcd clients in e2d.etcd.client and e2d.db. Needs gRPC. */
package sh.crit.e2d.transport;
