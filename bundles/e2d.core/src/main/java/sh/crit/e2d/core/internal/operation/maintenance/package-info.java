/** Defragmentation, and the handling of etcd's NOSPACE and CORRUPT alarms. */
package sh.crit.e2d.core.internal.operation.maintenance;
