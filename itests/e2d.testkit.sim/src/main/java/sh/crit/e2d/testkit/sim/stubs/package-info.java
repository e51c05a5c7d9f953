/** The parts of e2d's interfaces that the simulator does not model. */
package sh.crit.e2d.testkit.sim.stubs;
