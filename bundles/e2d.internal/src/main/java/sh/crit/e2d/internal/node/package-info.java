/** The services of a running node, and its views for commands and monitoring. */
package sh.crit.e2d.internal.node;
