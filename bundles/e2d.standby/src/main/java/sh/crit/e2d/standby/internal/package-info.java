/**
 * Standby clusters: following a primary through its backup store, failover, and failback.
 *
 * <p><b>One record decides which cluster accepts writes:</b> the {@code Succession} in the
 * primary's store, which is only written conditionally. A standby that takes over first writes its
 * ID there, so that only one of two standbys succeeds. When the primary reads that record, it
 * fences its etcd members, which blocks all writes. A standby that cannot reach the store takes
 * over only by force. It writes the record as soon as it can, and fences itself if another cluster
 * is recorded there by then.
 *
 * <p><b>A fence is lifted only by its ID.</b> Each fence has the ID of the record that caused it,
 * and is lifted when a record lists that ID as withdrawn. So a store that is stale, lost or new
 * never lets a cluster write again.
 *
 * <p><b>No clock decides whether a primary is alive.</b> It is alive if its heartbeat changes
 * ({@code PrimaryMonitor}), and is lost only if it does not answer a {@code PrimaryQuestion}. Each
 * node measures waiting times from when it first saw an event.
 *
 * <p><b>A cluster keeps its role in its own etcd</b> ({@code ClusterRole}). Each step of a role
 * change is a conditional write to etcd or to a store, so any node may take a step, and continue
 * where another node stopped.
 */
package sh.crit.e2d.standby.internal;
