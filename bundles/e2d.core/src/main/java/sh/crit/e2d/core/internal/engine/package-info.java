/**
 * The control loop of a node. In each round, {@code Engine} observes, lets {@code Brain} decide on
 * at most one step, and has that step carried out.
 */
package sh.crit.e2d.core.internal.engine;
