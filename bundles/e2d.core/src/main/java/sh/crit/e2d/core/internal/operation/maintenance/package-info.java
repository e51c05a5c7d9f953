/** Defragmentation, and etcd's alarms. */
package sh.crit.e2d.core.internal.operation.maintenance;
