/**
 * Collects the facts about etcd, its data and the other nodes on which {@code Brain} bases its
 * decisions. Start reading at {@code Observer}.
 */
package sh.crit.e2d.core.internal.engine.observe;
