/** Warnings for the operator from any OSGi bundle, and the assessment of a node's status. */
package sh.crit.e2d.internal.notice;
