/** The rules for unhealthy members. */
package sh.crit.e2d.brain.internal.healing;
