/**
 * Standby clusters: following a primary through its store, failover, and failback.
 *
 * <p><b>One record decides which cluster accepts writes:</b> the {@code Succession} in the
 * primary's store, which is only written conditionally. A standby that takes over first writes its
 * ID there, so that only one of two standbys succeeds. The primary fences its etcd members when it
 * reads that record. A standby that cannot reach the store takes over only by force, writes the
 * record as soon as it can, and fences itself if another cluster is recorded there by then.
 *
 * <p><b>A fence is lifted only by its ID.</b> Each fence has the ID of the record that caused it,
 * and is lifted when a record lists that ID as withdrawn. So a store that is stale, lost or new
 * never lets a cluster write again.
 *
 * <p><b>No clock decides whether a primary is alive.</b> It is alive if its heartbeat changes
 * ({@code PrimaryMonitor}), and is lost only if it does not answer a {@code PrimaryQuestion}. Each
 * node measures waiting times from when it first saw an event.
 *
 * <p><b>A cluster keeps its role in its own etcd</b> ({@code ClusterRole}), and each step is a
 * conditional write there or in a store. Any node may take a step, and continue where another
 * stopped.
 */
package sh.crit.e2d.standby.internal;
