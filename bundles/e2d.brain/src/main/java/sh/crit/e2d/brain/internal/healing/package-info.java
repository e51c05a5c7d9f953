/** The rules for sick members. */
package sh.crit.e2d.brain.internal.healing;
