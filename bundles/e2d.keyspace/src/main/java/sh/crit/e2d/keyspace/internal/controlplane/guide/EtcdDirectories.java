package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.Optional;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;

/**
 * Where etcd keeps its state on the host, according to its saved static pod manifest.
 *
 * @param wal the WAL directory; empty if it is the default, {@code member/wal} in the data
 *     directory
 * @param known false if the manifest does not show the locations: etcd uses a configuration file,
 *     or one of the directories is not in a hostPath volume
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

  /**
   * Returns the directories that apply after kubeadm has regenerated the manifest. The new manifest
   * mounts only the data directory, so a WAL directory outside it is dropped.
   */
  EtcdDirectories regenerated() {
    return new EtcdDirectories(data, wal.filter(path -> path.startsWith(data + "/")), true);
  }
}
