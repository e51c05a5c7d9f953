/**
 * Watches the changes of one etcd and replays them in another.
 *
 * <p>A replay produces the same database as the source, including revisions, versions and leases.
 * The target etcd writes the database itself: each revision is sent as one transaction, which
 * checks the previous state of its keys and must get the original revision number. Leases are
 * granted with their original IDs and kept alive during the replay; the expiry of a lease appears
 * as the deletion of its keys. A watch reports neither leases without keys nor compactions, so a
 * replay lacks them.
 */
package sh.crit.e2d.etcd.client.internal.changes;
