package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;
import sh.crit.e2d.etcd.internal.binary.ListenUrl;
import sh.crit.e2d.etcd.internal.binary.TlsFiles;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.internal.files.NodeFiles;

class EtcdArgumentsTest {
  private static final List<Ballot.InitialMember> INITIAL_MEMBERS =
      List.of(
          new Ballot.InitialMember("a", "https://10.0.0.1:2380"),
          new Ballot.InitialMember("b", "https://10.0.0.2:2380"));

  private static List<String> line(String version, Mode mode, TlsFiles server, TlsFiles peer)
      throws Exception {
    return line(version, mode, server, peer, "https");
  }

  private static List<String> line(
      String version, Mode mode, TlsFiles server, TlsFiles peer, String scheme) throws Exception {
    List<String> flags = List.of("--quota-backend-bytes=7", "--snapshot-count=5");
    return line(version, mode, server, peer, scheme, flags);
  }

  private static List<String> line(
      String version, Mode mode, TlsFiles server, TlsFiles peer, String scheme, List<String> flags)
      throws Exception {
    EtcdSettings settings =
        new EtcdSettings(
            new NodeFiles(Path.of("/data")),
            Optional.empty(),
            Optional.empty(),
            ListenUrl.parse("c", scheme + "://0.0.0.0:2379"),
            ListenUrl.parse("p", scheme + "://0.0.0.0:2380"),
            ListenUrl.parse("c", scheme + "://10.0.0.1:2379"),
            ListenUrl.parse("p", scheme + "://10.0.0.1:2380"),
            server,
            peer,
            flags);
    EtcdBinary binary =
        new EtcdBinary(
            Path.of("/bin/etcd"), "", EtcdVersion.find("etcd Version: " + version).orElseThrow());
    return EtcdArguments.of(
        binary, settings, new EtcdLaunch("a", mode, INITIAL_MEMBERS, "token", false, ""));
  }

  private static TlsFiles none(String side) {
    return new TlsFiles(side, "", "", "");
  }

  @Test
  void passesTheClusterToInitialMembersAndJoiningMembers() throws Exception {
    List<String> found = line("3.5.30", Mode.BOOTSTRAP, none("server"), none("peer"));
    assertEquals("/bin/etcd", found.get(0));
    assertTrue(found.contains("--data-dir=/data"));
    assertTrue(found.contains("--name=a"));
    assertTrue(found.contains("--initial-cluster=a=https://10.0.0.1:2380,b=https://10.0.0.2:2380"));
    assertTrue(found.contains("--initial-cluster-state=new"));
    assertTrue(found.contains("--initial-cluster-token=token"));
    List<String> join = line("3.5.30", Mode.JOIN, none("server"), none("peer"));
    assertTrue(join.contains("--initial-cluster-state=existing"));
  }

  @Test
  void configuredFlagsComeLast() throws Exception {
    List<String> line = line("3.5.30", Mode.RESTART, none("server"), none("peer"));

    assertEquals(
        List.of("--log-outputs=stderr", "--quota-backend-bytes=7", "--snapshot-count=5"),
        line.subList(line.size() - 3, line.size()));
  }

  @Test
  void oldRevisionsAreCompactedUnlessTheUserDecides() throws Exception {
    List<String> line = line("3.5.30", Mode.RESTART, none("server"), none("peer"));
    assertTrue(line.contains("--auto-compaction-retention=1h"));

    List<String> own = List.of("--auto-compaction-mode=revision");
    assertEquals(
        own,
        line("3.5.30", Mode.RESTART, none("server"), none("peer"), "http", own).stream()
            .filter(flag -> flag.startsWith("--auto-compaction"))
            .toList());
  }

  @Test
  void aRestartNeverBootstrapsACluster() throws Exception {
    List<String> line = line("3.5.30", Mode.RESTART, none("server"), none("peer"));
    assertTrue(line.contains("--initial-cluster-state=existing"));
    assertTrue(line.stream().noneMatch(flag -> flag.startsWith("--initial-cluster=")));
  }

  @Test
  void onlyARecoveryDropsTheOtherMembers() throws Exception {
    for (Mode mode : Mode.values()) {
      List<String> line = line("3.5.30", mode, none("server"), none("peer"));
      assertEquals(mode == Mode.RECOVER, line.contains("--force-new-cluster=true"), mode.name());
    }
    List<String> recovery = line("3.5.30", Mode.RECOVER, none("server"), none("peer"));
    assertTrue(recovery.contains("--initial-cluster-state=existing"));
    assertTrue(recovery.stream().noneMatch(flag -> flag.startsWith("--initial-cluster=")));
  }

  @Test
  void everyVersionGetsOnlyFlagsThatItKnows() throws Exception {
    for (String version : List.of("3.5.0", "3.6.1", "3.7.0-rc.0", "4.0.0")) {
      List<String> line = line(version, Mode.BOOTSTRAP, none("server"), none("peer"));
      assertTrue(line.stream().noneMatch(flag -> flag.startsWith("--experimental")), version);
      assertFalse(line.contains("--pre-vote=true"), version);
    }
    assertTrue(
        line("3.4.23", Mode.BOOTSTRAP, none("server"), none("peer")).contains("--pre-vote=true"));
  }

  @Test
  void allowsPlaintextClientsBesideTls() throws Exception {
    TlsFiles server = new TlsFiles("server", "/ca.crt", "/s.crt", "/s.key");
    TlsFiles peer = new TlsFiles("peer", "/ca.crt", "/p.crt", "/p.key");
    List<String> line = line("3.5.30", Mode.RESTART, server, peer, "http");
    assertTrue(
        line.containsAll(
            List.of(
                "--listen-client-urls=http://0.0.0.0:2379,https://0.0.0.0:2379",
                "--advertise-client-urls=http://10.0.0.1:2379",
                "--listen-peer-urls=http://0.0.0.0:2380",
                "--peer-cert-file=/p.crt")),
        line.toString());
    assertTrue(
        line("3.5.30", Mode.RESTART, server, peer)
            .contains("--listen-client-urls=https://0.0.0.0:2379"));
  }

  @Test
  void aCaRequiresCertificatesOfTheOtherEnd() throws Exception {
    List<String> line =
        line(
            "3.5.30",
            Mode.BOOTSTRAP,
            new TlsFiles("server", "", "/s.crt", "/s.key"),
            new TlsFiles("peer", "/ca.crt", "/p.crt", "/p.key"));
    assertTrue(line.containsAll(List.of("--cert-file=/s.crt", "--key-file=/s.key")));
    assertFalse(line.contains("--client-cert-auth=true"));
    assertTrue(
        line.containsAll(
            List.of(
                "--peer-cert-file=/p.crt",
                "--peer-key-file=/p.key",
                "--peer-trusted-ca-file=/ca.crt",
                "--peer-client-cert-auth=true")));
  }

  @Test
  void keepsEntriesForAMemberThatIsAwayUnlessTheUserDecides() throws Exception {
    String flag = "--snapshot-catchup-entries=";
    assertTrue(line("3.6.1", Mode.JOIN, none("server"), none("peer")).toString().contains(flag));
    assertFalse(line("3.5.30", Mode.JOIN, none("server"), none("peer")).toString().contains(flag));
    List<String> own = List.of("--experimental-snapshot-catchup-entries=9");
    assertFalse(
        line("3.6.1", Mode.JOIN, none("server"), none("peer"), "http", own)
            .toString()
            .contains(flag));
  }

  @Test
  void theKeptEntriesGrowWithTheQuotaAsFarAsTheMemoryAllows() {
    long gib = 1 << 30;
    assertEquals(32_768, CatchUpEntries.count(2 * gib, 8 * gib, 0));
    assertEquals(65_536, CatchUpEntries.count(8 * gib, 8 * gib, 0));
    assertEquals(100_000, CatchUpEntries.count(8 * gib, 64 * gib, 0));
    assertEquals(5_000, CatchUpEntries.count(8 * gib, gib / 2, 0));
    assertEquals(8_192, CatchUpEntries.count(8 * gib, 8 * gib, 64 << 10));
  }

  @Test
  void anEtcdWhoseLargeEntriesFillTheMemoryIsRestarted(@TempDir Path dir) throws Exception {
    TestNode node = new TestNode("a", dir);
    Process etcd =
        new ProcessBuilder("sh", "-c", "echo; read x", "--snapshot-catchup-entries=32768").start();
    try {
      assertEquals('\n', etcd.getInputStream().read());
      Path log = Files.createDirectories(node.files.member().resolve("wal"));
      Files.createFile(log.resolve("%016x-%016x.wal".formatted(0, 0)));
      assertFalse(CatchUpEntries.excess(etcd.pid(), node.settings(), () -> 1).isPresent());

      Files.createFile(log.resolve("%016x-%016x.wal".formatted(1, 640)));
      assertTrue(CatchUpEntries.excess(etcd.pid(), node.settings(), () -> 1).isPresent());
      assertFalse(CatchUpEntries.excess(etcd.pid(), node.settings(), () -> 1 << 30).isPresent());
      assertFalse(CatchUpEntries.excess(etcd.pid(), node.settings(), () -> 0).isPresent());

      // A recovery raises the index.
      Files.createFile(log.resolve("%016x-%016x.wal".formatted(2, 1L << 40)));
      assertTrue(CatchUpEntries.excess(etcd.pid(), node.settings(), () -> 1).isPresent());
    } finally {
      etcd.destroyForcibly();
      node.close();
    }
  }
}
