/** The rules by which nodes agree on a new cluster, empty or from a backup. */
package sh.crit.e2d.brain.internal.bootstrap;
