/**
 * The only judge of a cluster's health. {@link sh.crit.e2d.internal.health.Triage} turns a node's
 * status into a {@link sh.crit.e2d.internal.health.Judgement}, which the commands, the status page,
 * the health checks, the metrics and the alerts put into words.
 */
package sh.crit.e2d.internal.health;
