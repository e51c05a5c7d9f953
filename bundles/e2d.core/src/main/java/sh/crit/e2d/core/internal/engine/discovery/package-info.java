/** Asks discovery for the peers, and the platform for the states of their machines. */
package sh.crit.e2d.core.internal.engine.discovery;
