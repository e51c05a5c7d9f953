/** What all rules share: the facts of one round, and the building of a decision. */
package sh.crit.e2d.brain.internal.context;
