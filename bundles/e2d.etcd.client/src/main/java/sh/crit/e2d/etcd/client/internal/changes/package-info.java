/**
 * Watches the changes of an etcd and replays them in another one.
 *
 * <p>A replay ends with the same database as the source, including revisions, versions and leases,
 * because an etcd writes it: each revision is one transaction, which compares the previous state of
 * its keys and must get the same revision number. Leases are granted with their IDs and kept alive
 * meanwhile; an expired lease shows as deletions. A watch reports neither leases without keys nor
 * compactions, so a replay lacks them.
 */
package sh.crit.e2d.etcd.client.internal.changes;
