/** Background loops, the node's log, and non-blocking output of log lines. */
package sh.crit.e2d.internal.runtime;
