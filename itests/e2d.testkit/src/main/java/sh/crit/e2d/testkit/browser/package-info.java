/** A real browser, for tests of the status page. */
package sh.crit.e2d.testkit.browser;
