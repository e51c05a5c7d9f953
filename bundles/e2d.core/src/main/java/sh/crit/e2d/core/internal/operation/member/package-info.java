/** Operations that pause a node, or change the members of its cluster. */
package sh.crit.e2d.core.internal.operation.member;
