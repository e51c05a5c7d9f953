package sh.crit.e2d.snapshot.internal.store;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;

/**
 * The services of a node that its backups and restores use.
 *
 * @param leads whether this node's member is the leader
 * @param name this node's name, empty while unknown
 * @param source in companion mode, the client URL of the member that is currently backed up; empty
 *     if there is none
 * @param takesTurns whether this is a running node, which regularly reads the record of which
 *     cluster owns the backup store
 */
public record NodeParts(
    Stores stores,
    EtcdCluster cluster,
    EtcdContent content,
    EtcdRestore restore,
    EtcdChanges changes,
    SnapshotCipher cipher,
    BooleanSupplier leads,
    Supplier<String> name,
    Supplier<String> source,
    Disks disks,
    boolean takesTurns) {}
