/** The rules for a lost quorum, for changed addresses, and for data of another cluster or node. */
package sh.crit.e2d.brain.internal.recovery;
