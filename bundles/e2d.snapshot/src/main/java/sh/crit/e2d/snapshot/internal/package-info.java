/**
 * Makes backups, records the changes between them, and restores them.
 *
 * <p>A store holds one <em>history</em>, which automatic restores use. Its last backup is the
 * <em>head</em>, and the cluster that continues it is the <em>owner</em>. Any other cluster at that
 * store still serves, and is backed up in the same way. But its backups are <em>diverged</em>: they
 * are restored only by name, and its nodes alert. {@code e2d snapshot --replace-newer} gives such a
 * cluster the store. That begins a new <em>timeline</em> of the history, as a restore does, and the
 * old timeline ages out by retention.
 *
 * <h2>Does this cluster continue the history?</h2>
 *
 * {@code HistoryRule} decides, and {@code HistoryTracker} alone holds the result. A clone and a
 * rollback are saved, so neither a restart, later writes nor the silence of the owner ends them.
 *
 * <pre>
 * the first fact that holds            relation        new backups    retention covers
 * a clone whose original has answered  Diverged        diverged       own diverged backups
 * the store has no history             Continues       begin one      the history
 * others have recovered the cluster    Diverged        diverged       own diverged backups
 * it lacks stored writes (rollback)    Diverged        diverged       own diverged backups
 * it asks the owner, or may only lag   Unknown         wait (1)       own diverged backups
 * it made the head, no recovery since  Continues       the history    the history
 * otherwise                            AnotherCluster  diverged (2)   own diverged backups
 *
 * (1) If the owner is silent for 25 s, a cluster with its ID counts as the owner that has moved.
 * (2) A restored or recovered cluster begins a new timeline if OwnerRule gives it the store.
 * </pre>
 *
 * The owner deletes diverged backups after 30 days at the earliest, unless space is short.
 *
 * <h2>Is a full backup due, and which node makes it?</h2>
 *
 * {@code BackupPolicy} decides for each {@code BackupCause}, and {@code BackupScheduler} acts.
 * Among companions, an elected one does the work of the leader's node.
 *
 * <pre>
 * cause                         the leader's node    another node       skipped if
 * a command                     at once              at once            nothing has changed
 * a member's data has differed  at once              after 30 s         no key has changed
 * changes are overdue           within 30 s          if that lasts      no key has changed
 * any other event               within 30 s          never              no key has changed
 * a fixed interval              at the interval      after 3 intervals  no key has changed
 * interval auto                 checks every 5 min   after 3 intervals  changes are few and whole
 *
 * No backup is skipped if the last one is unusable. Slow backups make other nodes wait longer.
 * </pre>
 *
 * <h2>Threads</h2>
 *
 * <pre>
 * core, or CompanionRounds  StoreOwner reads and answers the owner's record every 10 s
 * RecordingLoop             Recorder stores changes, and reports a rollback without waiting
 * RecordingCheck            checks on every node, independently, that changes arrive
 * BackupScheduler, commands BackupRunner makes and deletes backups, one at a time
 * FileRounds                saves the control plane files on every companion
 * the other *Rounds         leases, merging, the disk, the status, a member without a quorum
 * </pre>
 *
 * The package {@code assembly} connects the parts, and {@code BackupRole} chooses those that differ
 * on a companion.
 */
package sh.crit.e2d.snapshot.internal;
