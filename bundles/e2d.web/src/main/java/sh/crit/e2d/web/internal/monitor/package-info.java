/** Monitors the cluster for the status page and alerts, without changing it. */
package sh.crit.e2d.web.internal.monitor;
