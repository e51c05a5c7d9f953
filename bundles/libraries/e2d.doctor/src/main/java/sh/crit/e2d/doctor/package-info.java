/** Probes of ports, packets and clocks, and the checks of {@code e2d doctor}. */
package sh.crit.e2d.doctor;
