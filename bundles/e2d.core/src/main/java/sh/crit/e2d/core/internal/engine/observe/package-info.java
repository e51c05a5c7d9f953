/**
 * Collects the facts about etcd, its data and the other nodes that the brain decides on. Start at
 * {@code Observer}.
 */
package sh.crit.e2d.core.internal.engine.observe;
