/** What all rules share: the facts that one decision is based on, and the decision builder. */
package sh.crit.e2d.brain.internal.context;
