/** Operations that bring data back: restores, recoveries from quorum loss, and undeletes. */
package sh.crit.e2d.core.internal.operation.restore;
