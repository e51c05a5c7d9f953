/** Which cluster owns a backup store. */
package sh.crit.e2d.internal.owner;
