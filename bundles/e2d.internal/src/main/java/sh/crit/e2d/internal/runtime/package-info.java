/** Background loops, the node's log, and the channel that answers when the framework does not. */
package sh.crit.e2d.internal.runtime;
