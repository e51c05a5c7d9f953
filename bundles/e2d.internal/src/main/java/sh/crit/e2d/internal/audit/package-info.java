/** The audit log, which records the commands of operators and the automatic actions of a node. */
package sh.crit.e2d.internal.audit;
