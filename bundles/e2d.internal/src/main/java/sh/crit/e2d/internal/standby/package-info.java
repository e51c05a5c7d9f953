/** The interfaces between the core bundle and the bundle that implements standby clusters. */
package sh.crit.e2d.internal.standby;
