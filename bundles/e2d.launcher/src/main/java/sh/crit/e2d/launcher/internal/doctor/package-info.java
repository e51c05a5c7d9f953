/** Tests the network between machines on which no node runs yet. */
package sh.crit.e2d.launcher.internal.doctor;
