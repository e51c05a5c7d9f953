/**
 * Operations are the changes that an operator requests with a command. {@code OperationService}
 * plans each one, checks its confirmation and runs it.
 */
package sh.crit.e2d.core.internal.operation;
