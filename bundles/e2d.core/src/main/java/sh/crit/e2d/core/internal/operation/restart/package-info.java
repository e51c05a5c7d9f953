/** Rolling restarts and upgrades of etcd, after a command, a new configuration or a pod update. */
package sh.crit.e2d.core.internal.operation.restart;
