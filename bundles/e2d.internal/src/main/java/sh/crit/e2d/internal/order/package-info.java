/** The commands by which an operator changes a node or a cluster, and their plans. */
package sh.crit.e2d.internal.order;
