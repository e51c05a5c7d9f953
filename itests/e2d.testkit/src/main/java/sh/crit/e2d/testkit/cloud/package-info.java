/** Fake servers of cloud APIs, as realistic as providers need. */
package sh.crit.e2d.testkit.cloud;
