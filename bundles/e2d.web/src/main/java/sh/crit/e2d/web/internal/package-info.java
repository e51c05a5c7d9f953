/** Serves health, metrics and the status page over HTTP. */
package sh.crit.e2d.web.internal;
