/**
 * Standby clusters: following a primary through its store, failover, and the way back.
 *
 * <p><b>One record decides who takes writes:</b> the {@code Succession} in the primary's store,
 * which is only written conditionally. A standby that takes over writes its name there first, so
 * that of two only one does; the primary fences its etcds when it reads that. One that cannot reach
 * the store takes over only by force, writes the record as soon as it can, and fences itself if
 * another name is there by then.
 *
 * <p><b>A fence is lifted only by name.</b> Each has the ID of the record that caused it, and goes
 * when a record lists that ID as withdrawn. So a store that is stale, lost or new never lets a
 * cluster write again.
 *
 * <p><b>No clock decides who lives.</b> A primary lives if its heartbeat changes ({@code
 * PrimaryMonitor}), and is lost only if it does not answer a {@code PrimaryQuestion}. Each node
 * measures waiting times from its own first sight of something.
 *
 * <p><b>A cluster keeps its role in its own etcd</b> ({@code ClusterRole}), and each step is a
 * conditional write there or in a store. Any node may take a step, and go on after another.
 */
package sh.crit.e2d.standby.internal;
