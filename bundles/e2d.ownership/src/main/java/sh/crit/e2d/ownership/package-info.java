/**
 * Decides which cluster is the real one. The module is pure: {@code core}, {@code snapshot} and the
 * launcher do its I/O and run its timers. {@code OwnershipCheckTest} explores it exhaustively.
 *
 * <h2>The record</h2>
 *
 * A backup store records one cluster as its <em>owner</em>, with its ID and its machines. Restores
 * use the owner's backups, the <em>history</em>. Another cluster that wants the store writes a
 * question into the record. Every node with the owner's data reads the record every 10 s, and
 * answers. The store is free after 25 s of <em>silence</em>, or with <em>proof</em> that the
 * owner's machines are terminated or empty. A cluster then <em>claims</em> it by a conditional
 * write, and is the old owner's <em>successor</em>. A lost record is derived from the backups.
 *
 * <pre>
 * who asks             if the owner answers                  after silence
 * empty nodes          they restore nothing (1)              they claim, and restore
 * the owner's ID on    a clone: it serves and alerts, with   it has moved, and owns the store
 *   other machines       diverged backups (2)
 * a recovered cluster  the same as a clone (3)               it claims
 * an unrelated one     it serves and alerts, with diverged backups, in either case
 *
 * (1) If they have never discovered the owner, they ignore its later silence. Otherwise they wait
 *     for healthCheckTimeout. See Outsider and Neighbour below.
 * (2) It stays a clone, also after a restart or silence, until e2d snapshot --replace-newer.
 * (3) Only an answer from a node with a quorum counts.
 * </pre>
 *
 * <h2>A node's states</h2>
 *
 * <pre>
 * state          entered when                             effect
 * Current        the store names the cluster              etcd starts, even without the store
 * Neighbour      an empty node has discovered the owner   it may replace the owner
 * Outsider       the owner answers an empty node that     it restores only with proof or after e2d
 *                  has never discovered it                  takeover, however long the silence
 * Replaced       a node without a quorum reads that a     etcd does not start until e2d takeover,
 *                  successor has served                     even if the successor is down
 * ServedThrough  a successor came while etcd served       etcd goes on, may restart, and alerts
 * Outdated       a serving node finds that its start      etcd goes on until a majority agrees
 *                  came after the replacement (4)
 * Stopped        a majority of the voters is Outdated     a last backup; then as Replaced
 * TakenOver      the operator has run e2d takeover        the store's answers do not count
 *
 * (4) The node had started without an answer from the store, and reads the record later. It asks
 *     the successor, whose answer tells the difference between the two sites' clocks. Without an
 *     answer, the node is Outdated only if the store was unreachable at its start, and that start
 *     came over ten minutes after the claim. Otherwise it stays Current, serves and alerts.
 * </pre>
 *
 * All states but Outdated and TakenOver survive a restart. An empty node forgets its state when it
 * joins a cluster, or when the store gets another owner.
 *
 * <h2>Two stores</h2>
 *
 * The protocol runs in each store, and each record names the other store as its <em>partner</em>.
 *
 * <pre>
 * PairRule     A store with another partner is neither asked nor claimed without a command. A claim
 *                needs silence or proof in both stores, and is made in the first. Whoever reads
 *                both repeats the later claim in the other store
 * PairVerdict  The node acts on the stricter answer. If a store fails, the node has no answer,
 *                unless the other one holds it up
 * PairChoice   Empty nodes restore the later state of one history, and otherwise wait
 * </pre>
 *
 * <h2>Who acts</h2>
 *
 * <pre>
 * record   OwnerRule decides, and OwnerProtocol asks, answers and claims. The result is an Ownership
 * node     NodeOwnership.next(NodeEvent) changes the state. The events are the store's answers,
 *            starts of etcd, the members' gossip, and e2d takeover
 * start    EarlyStart lets the launcher start etcd if the record is unchanged since the node last
 *            owned the store. StartVerdict tells the brain whether to start, wait or stop
 * history  HistoryRule finds clones and rollbacks, and TimelineChoice places each backup
 * </pre>
 *
 * Empty nodes also wait for the operator if the owner has later data than the history. That is so
 * if it has served on after a rollback, or has noted in the record that it uses another store.
 */
package sh.crit.e2d.ownership;
