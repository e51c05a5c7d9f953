/** What a primary does for its standbys, and how it steps down. */
package sh.crit.e2d.standby.internal.primary;
