package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.Optional;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;

/**
 * Where etcd keeps its state on the host, according to its saved manifest.
 *
 * @param wal empty if the log is in the data directory's {@code member/wal}
 * @param known false if etcd uses a configuration file, or a directory is in no hostPath volume
 */
record EtcdDirectories(String data, Optional<String> wal, boolean known) {
  static final EtcdDirectories USUAL = new EtcdDirectories("/var/lib/etcd", Optional.empty(), true);

  static EtcdDirectories of(StaticPod etcd) {
    String byName = etcd.etcdSetting("name").orElse("default") + ".etcd";
    Optional<String> data = etcd.onHost(etcd.etcdSetting("data-dir").orElse(byName));
    Optional<String> wal = etcd.etcdSetting("wal-dir").flatMap(etcd::onHost);
    boolean known =
        data.isPresent()
            && wal.isPresent() == etcd.etcdSetting("wal-dir").isPresent()
            && etcd.etcdSetting("config-file").isEmpty();
    return known
        ? new EtcdDirectories(data.get(), wal, true)
        : new EtcdDirectories(data.orElse(USUAL.data), Optional.empty(), false);
  }

  /** The directories in a manifest that kubeadm creates, which mounts only the data directory. */
  EtcdDirectories regenerated() {
    return new EtcdDirectories(data, wal.filter(path -> path.startsWith(data + "/")), true);
  }
}
