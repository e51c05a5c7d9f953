/** Checks a plugin's jar before it is installed. */
package sh.crit.e2d.plugins.internal.check;
