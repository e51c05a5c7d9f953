/** How a standby keeps up with its primary. */
package sh.crit.e2d.standby.internal.follow;
