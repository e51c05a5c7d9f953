/** Monitors the network links to the other nodes, and runs the checks of {@code e2d doctor}. */
package sh.crit.e2d.vitals.internal.links;
