package sh.crit.e2d.etcd.restore.internal.writer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Looks into database files, with e2d's other reader and with etcd's tool. */
final class Databases {
  private Databases() {}

  static Optional<DirectWriter> writer(Path database, long quota) throws E2dException {
    return DirectWriter.open(
        database, database.getParent(), quota, path -> FreeSpace.UNKNOWN, false, share -> {});
  }

  /** Returns the hashes of a bucket's values by their keys, both in hexadecimal digits. */
  static SortedMap<String, String> bucket(Path database, String name) throws Exception {
    SortedMap<String, String> entries = new TreeMap<>();
    try (BoltFile file = BoltFile.open(database)) {
      BoltBucket bucket = file.root().bucket(name).orElseThrow();
      assertTrue(
          bucket.scan(
              new byte[0],
              (key, value) ->
                  entries.put(HexFormat.of().formatHex(key), Sha256.of(value)) == null));
    }
    return entries;
  }

  static String hex(long number) {
    return HexFormat.of().toHexDigits(number);
  }

  /** Runs bbolt's own check, with which "snapshot status" begins. */
  static void check(EtcdBinaries binaries, Path database) {
    new RealEtcd(binaries, "unused", database)
        .tool(tool(binaries), "snapshot", "status", database.toString());
  }

  /** Returns an etcd with data from a database, which has yet to be started. */
  static RealEtcd restored(EtcdBinaries binaries, Path database, String... flags) {
    RealEtcd etcd = new RealEtcd(binaries, "copy", Path.of(database + ".data"));
    Stream<String> usual =
        Stream.of(
            "snapshot",
            "restore",
            database.toString(),
            "--skip-hash-check",
            "--name=copy",
            "--data-dir=" + etcd.dataDir,
            "--initial-cluster=" + etcd.initialMember(),
            "--initial-advertise-peer-urls=" + etcd.peerUrl);
    etcd.tool(tool(binaries), Stream.concat(usual, Stream.of(flags)).toArray(String[]::new));
    return etcd;
  }

  private static String tool(EtcdBinaries binaries) {
    return binaries.has("etcdutl") ? "etcdutl" : "etcdctl";
  }
}
