/** Warnings for the operator from any OSGi bundle. */
package sh.crit.e2d.internal.notice;
