/** Small file systems that tests can fill. */
package sh.crit.e2d.testkit.disk;
