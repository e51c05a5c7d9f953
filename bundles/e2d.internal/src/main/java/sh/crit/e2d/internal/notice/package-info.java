/** Warnings from any bundle to the operator, and their assessment. */
package sh.crit.e2d.internal.notice;
