/** Pax Exam for JUnit 5: tests of bundles in a real framework. */
package sh.crit.e2d.testkit.osgi;
