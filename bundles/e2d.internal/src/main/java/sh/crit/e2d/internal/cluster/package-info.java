/**
 * Immutable facts about nodes, data directories and clusters. Nodes exchange them by gossip, and
 * the decision logic (the brain bundle) takes them as input.
 */
package sh.crit.e2d.internal.cluster;
