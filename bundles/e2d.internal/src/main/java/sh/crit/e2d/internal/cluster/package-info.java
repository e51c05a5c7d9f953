/**
 * Immutable facts about nodes, data directories and clusters. Gossip carries them, and the brain
 * decides on them.
 */
package sh.crit.e2d.internal.cluster;
