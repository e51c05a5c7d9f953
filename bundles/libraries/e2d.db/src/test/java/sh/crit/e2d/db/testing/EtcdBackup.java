package sh.crit.e2d.db.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A snapshot of a cluster with one member. */
public record EtcdBackup(RealEtcd etcd, Path file) {
  /** Saves a snapshot beside the member's data directory. */
  public static EtcdBackup of(RealEtcd etcd) {
    Path file = etcd.dataDir.resolveSibling(UUID.randomUUID() + ".db");
    etcd.etcdctl("snapshot", "save", file.toString());
    return new EtcdBackup(etcd, file);
  }

  /** Restores it with a new cluster ID and a raised, compacted revision. */
  public void restoreAsE2d() {
    restore(
        "--initial-cluster-token=" + UUID.randomUUID(),
        "--bump-revision=" + (revision() + 1000),
        "--mark-compacted");
    etcd.etcdctl("del", "--prefix", "/_e2d");
  }

  /** Restores it like an export of e2d: with a raised revision and the default cluster token. */
  public void restoreAsExport() {
    restore("--bump-revision=" + (revision() + 60_000_000), "--mark-compacted");
  }

  private long revision() {
    try (E2db db = E2db.connect(E2dbConfig.of(etcd.clientUrl))) {
      return db.revision();
    }
  }

  /** Restores it with etcdutl. Without options, the revision goes back. */
  public void restore(String... options) {
    etcd.kill();
    try (Stream<Path> files = Files.walk(etcd.dataDir)) {
      for (Path lost : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(lost);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> all = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
    all.add("--data-dir=" + etcd.dataDir);
    all.add("--name=" + etcd.name);
    all.add("--initial-cluster=" + etcd.initialMember());
    all.add("--initial-advertise-peer-urls=" + etcd.peerUrl);
    all.addAll(List.of(options));
    etcd.tool("etcdutl", all.toArray(String[]::new));
    etcd.foundAlone().awaitServing();
  }
}
