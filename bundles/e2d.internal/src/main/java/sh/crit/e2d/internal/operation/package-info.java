/**
 * The changes of a node or cluster that an operator can request with a command, and their plans.
 */
package sh.crit.e2d.internal.operation;
