/**
 * Collects the facts about etcd, its data and the other nodes that {@code Brain} decides on. Start
 * at {@code Observer}.
 */
package sh.crit.e2d.core.internal.engine.observe;
