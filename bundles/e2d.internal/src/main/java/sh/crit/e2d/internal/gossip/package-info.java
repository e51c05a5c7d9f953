/** Gossip between nodes: membership, published state, and requests to peers. */
package sh.crit.e2d.internal.gossip;
