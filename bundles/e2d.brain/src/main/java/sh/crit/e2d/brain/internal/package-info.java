/**
 * The rules that implement {@link sh.crit.e2d.brain.Brain}, grouped by the state of the local data.
 */
package sh.crit.e2d.brain.internal;
