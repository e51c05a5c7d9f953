/** Monitors the network links to the other nodes, and answers {@code e2d doctor}. */
package sh.crit.e2d.vitals.internal.links;
