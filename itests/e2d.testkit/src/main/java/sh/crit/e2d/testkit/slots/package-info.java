/** Keeps the tests of all modules from running more processes at once than the machine can bear. */
package sh.crit.e2d.testkit.slots;
