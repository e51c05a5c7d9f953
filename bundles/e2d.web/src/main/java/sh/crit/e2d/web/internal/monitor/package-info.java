/** Follows the cluster, for the status page and alerts. Changes nothing in it. */
package sh.crit.e2d.web.internal.monitor;
