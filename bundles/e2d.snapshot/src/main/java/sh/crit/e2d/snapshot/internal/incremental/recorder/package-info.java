/** Watches etcd, and stores its changes as chunks. Start at {@code Recorder}. */
package sh.crit.e2d.snapshot.internal.incremental.recorder;
