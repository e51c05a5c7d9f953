/**
 * Creates the data of a new cluster from a backup, and serves a backup in a temporary etcd.
 *
 * <p><b>A restore</b> ({@link MemberRestorer}) runs etcd's own tool with the member name, the
 * initial members and the cluster token. All nodes that restore the same database with the same
 * initial members and token create members of the same new cluster.
 *
 * <ol>
 *   <li>Before the tool runs, the target must not exist, and the disk must have space for the
 *       database and a fresh log: a full disk would stop the etcd that still uses it. A database
 *       without etcd's hash must have all pages of a bbolt file, because the tool accepts a
 *       truncated one.
 *   <li>The tool writes to a separate directory next to the target ({@link RestoreDirectory}).
 *   <li>Alarms are removed from the data. With a restored NOSPACE alarm etcd would refuse every
 *       write.
 *   <li>Everything is synced, then renamed to the target, which is either complete or missing.
 * </ol>
 *
 * <p>The files of a failed or killed restore are deleted at once, or by the next restore to the
 * same target.
 *
 * <p><b>Leases</b> that have expired since the backup must not be restored, or a lock could have
 * two holders. {@link LeaseExpiry} removes them, directly or in a temporary etcd. All initial
 * members do so separately, and get the same revisions.
 *
 * <p><b>A temporary etcd</b> ({@link TemporaryEtcdRunner}) serves the decrypted content of a backup
 * on loopback, which every user of the machine can reach. So it requires a certificate that only
 * this e2d process has. The certificate is for the user {@code root}, in case the database has
 * authentication enabled. Closing the temporary etcd deletes its files. {@link
 * TemporaryEtcdRegister} finds what a killed e2d process left behind, and removes it at the next
 * start.
 */
package sh.crit.e2d.etcd.restore.internal;
