package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.etcd.internal.binary.BinaryLocator;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore.Request;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/**
 * What the tests of this package share: a source of databases, orders, and a helper to list files.
 */
final class RestoreBench {
  private RestoreBench() {}

  /** Returns the service of a node whose etcd is in that directory. */
  static EtcdRestorer restorer(Path dataDir, Path etcdDirectory, FreeSpace space) {
    return new EtcdRestorer(
        new NodeFiles(dataDir),
        new BinaryLocator(
            Optional.of(etcdDirectory.resolve("etcd")),
            Optional.empty(),
            SearchPath.parse(System.getenv("PATH")),
            new NodeFiles(dataDir).etcdLaunch()),
        space,
        Long.MAX_VALUE,
        NodeLogin.NONE);
  }

  static EtcdRestorer restorer(Path dataDir) {
    return restorer(dataDir, EtcdBinaries.provided().directory(), path -> FreeSpace.UNKNOWN);
  }

  /** Starts an etcd with some keys, some of them deleted, and a partly compacted history. */
  static RealEtcd source(Path dir) throws IOException, InterruptedException {
    RealEtcd etcd = new RealEtcd("source", dir, "http");
    etcd.start("new", etcd.initialMember()).awaitServing();
    for (int i = 0; i < 30; i++) {
      EtcdTools.etcdctl(etcd.clientUrl, "put", "/key/" + i % 20, "value ".repeat(100) + i);
    }
    EtcdTools.etcdctl(etcd.clientUrl, "del", "/key/7");
    EtcdTools.etcdctl(etcd.clientUrl, "compact", "12");
    EtcdTools.etcdctl(etcd.clientUrl, "put", "/key/last", "last");
    return etcd;
  }

  /** Returns an operation for one member that is never started. */
  static Request order(Path database, boolean hashed, Path into) {
    return Request.keepingLeases(
        database,
        hashed,
        into,
        "a",
        List.of(new Ballot.InitialMember("a", "http://127.0.0.1:2380")),
        "token",
        0);
  }

  static Request order(Path database, Path into) {
    return order(database, true, into);
  }

  /** Returns a directory with the real etcd and a script instead of its tool. */
  static Path withTool(Path directory, String script) throws IOException {
    withScript(directory, "etcdutl", script);
    Files.createSymbolicLink(directory.resolve("etcd"), EtcdBinaries.provided().etcd());
    return directory;
  }

  /** Writes a script into a directory, which is created if missing. */
  static Path withScript(Path directory, String name, String script) throws IOException {
    Files.createDirectories(directory);
    Path file =
        Files.createFile(
            directory.resolve(name),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    return directory;
  }

  /** Returns the names in a directory, sorted. */
  static List<String> names(Path directory) throws IOException {
    try (Stream<Path> names = Files.list(directory)) {
      return new ArrayList<>(names.map(path -> path.getFileName().toString()).sorted().toList());
    }
  }
}
