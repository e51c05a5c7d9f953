/** Helpers for tests that open sockets. */
package sh.crit.e2d.testkit.net;
