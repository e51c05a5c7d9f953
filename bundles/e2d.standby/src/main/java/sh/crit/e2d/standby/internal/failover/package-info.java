/** How a standby becomes the primary. */
package sh.crit.e2d.standby.internal.failover;
