/** Membership, state and questions that nodes exchange. */
package sh.crit.e2d.internal.gossip;
