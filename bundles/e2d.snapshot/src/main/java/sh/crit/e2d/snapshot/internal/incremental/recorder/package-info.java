/**
 * Watches etcd, and stores its changes as chunks (incremental backups). Start reading at {@code
 * Recorder}.
 */
package sh.crit.e2d.snapshot.internal.incremental.recorder;
