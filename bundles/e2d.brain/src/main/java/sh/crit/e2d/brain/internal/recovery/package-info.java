/** The rules for a lost quorum, and for data of another cluster or address. */
package sh.crit.e2d.brain.internal.recovery;
