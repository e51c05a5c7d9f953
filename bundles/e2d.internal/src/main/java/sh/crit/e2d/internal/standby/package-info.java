/** What core and the bundle for standby clusters need from each other. */
package sh.crit.e2d.internal.standby;
