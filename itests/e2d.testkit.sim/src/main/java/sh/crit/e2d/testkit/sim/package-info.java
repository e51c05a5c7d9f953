/**
 * A deterministic simulator: real engines with simulated disks, networks, gossip and etcd, in
 * virtual time, all determined by one seed.
 */
package sh.crit.e2d.testkit.sim;
