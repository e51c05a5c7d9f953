/**
 * The control loop of a node. In each round, {@code Engine} observes the cluster, lets {@code
 * Brain} decide on at most one step (an action such as starting etcd), and runs that step.
 */
package sh.crit.e2d.core.internal.engine;
