package sh.crit.e2d.etcd.data.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Compares what is read from the data of a real single member with what etcd reports. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RealMemberTest {
  @TempDir Path dir;

  static Stream<EtcdBinaries> versions() {
    return EtcdBinaries.all();
  }

  private DataDescriptor inspect() {
    return new EtcdDataDirectory(new NodeFiles(dir.resolve("data")), Clock.systemUTC()).inspect();
  }

  private RealEtcd etcd(EtcdBinaries binaries) throws Exception {
    return new RealEtcd(binaries, "solo", dir.resolve("data"));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void agreesWithWhatEtcdReported(EtcdBinaries binaries) throws Exception {
    RealEtcd.Status status;
    RealEtcd etcd = etcd(binaries);
    try (etcd) {
      etcd.foundAlone().awaitSettled();
      etcd.putMany("key", 20);
      etcd.delete("key3");
      status = etcd.status();
      etcd.stop();
    }

    DataDescriptor found = inspect();

    assertEquals("", found.detail());
    assertEquals(DataDescriptor.State.INTACT, found.state());
    assertEquals(status.clusterId(), found.clusterId());
    assertEquals(status.memberId(), found.memberId());
    assertEquals("solo", found.memberName());
    assertEquals(status.term(), found.term());
    assertEquals(status.index(), found.index());
    assertEquals(22, status.revision());
    assertEquals(22, found.revision());
    assertEquals(
        List.of(
            new Member(
                status.memberId(), "solo", List.of(etcd.peerUrl), List.of(etcd.clientUrl), false)),
        found.members());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void agreesWithTheToolsAfterManyWritesLargeValuesAndCompaction(EtcdBinaries binaries)
      throws Exception {
    try (RealEtcd etcd = etcd(binaries)) {
      etcd.foundAlone().awaitSettled();
      etcd.putMany("many", 1500);
      for (int i = 0; i < 4; i++) {
        etcd.put("large" + i, new byte[300_000 + i]);
      }
      etcd.delete("large2");
      etcd.call("kv/compaction", "{\"revision\":\"1000\",\"physical\":true}");
      String told =
          etcd.tool("etcdctl", "--endpoints", etcd.clientUrl, "endpoint", "status", "-w", "json");
      JsonObject header =
          JsonParser.parseString(told)
              .getAsJsonArray()
              .get(0)
              .getAsJsonObject()
              .getAsJsonObject("Status")
              .getAsJsonObject("header");
      etcd.stop();

      DataDescriptor found = inspect();

      assertEquals(header.get("revision").getAsLong(), found.revision());
      assertEquals(
          header.get("cluster_id").getAsString(), Long.toUnsignedString(found.clusterId()));
      assertEquals(header.get("member_id").getAsString(), Long.toUnsignedString(found.memberId()));
      assumeTrue(binaries.has("etcdutl"), "this version has no etcdutl");
      String status =
          etcd.tool("etcdutl", "snapshot", "status", database().toString(), "-w", "json");
      assertEquals(
          JsonParser.parseString(status).getAsJsonObject().get("revision").getAsLong(),
          found.revision());
    }
  }

  @ParameterizedTest
  @MethodSource("versions")
  void leavesOutTheAdditionsAndMovesThatEtcdHasRefused(EtcdBinaries binaries) throws Exception {
    try (RealEtcd etcd = etcd(binaries);
        RealEtcd first = new RealEtcd(binaries, "first", dir.resolve("first"));
        RealEtcd second = new RealEtcd(binaries, "second", dir.resolve("second"))) {
      etcd.foundAlone().awaitSettled();
      addLearner(etcd, first.peerUrl);
      assertRefused("too many learner", () -> addLearner(etcd, second.peerUrl));
      assertRefused("already exists", () -> addLearner(etcd, etcd.peerUrl));
      String id = Long.toUnsignedString(inspect().memberId());
      String move = "{\"ID\":\"" + id + "\",\"peerURLs\":[\"" + first.peerUrl + "\"]}";
      assertRefused("already exists", () -> etcd.call("cluster/member/update", move));
      etcd.put("after", new byte[1]);
      etcd.stop();

      assertEquals(Stream.of(etcd.peerUrl, first.peerUrl).sorted().toList(), peerUrls());

      Files.delete(database());
      assertEquals(
          Stream.of(etcd.peerUrl, first.peerUrl).sorted().toList(), peerUrls(), "by the log alone");
    }
  }

  @ParameterizedTest
  @MethodSource("versions")
  void knowsAnAddressThatChangedBeforeTheLastSnapshot(EtcdBinaries binaries) throws Exception {
    try (RealEtcd etcd = etcd(binaries);
        RealEtcd other = new RealEtcd(binaries, "other", dir.resolve("other"))) {
      etcd.foundAlone("--snapshot-count=5").awaitSettled();
      String id = Long.toUnsignedString(etcd.status().memberId());
      etcd.call(
          "cluster/member/update",
          "{\"ID\":\"" + id + "\",\"peerURLs\":[\"" + other.peerUrl + "\"]}");
      etcd.putMany("after", 20);
      etcd.stop();

      assertEquals(List.of(other.peerUrl), peerUrls());
      assertEquals("solo", inspect().memberName());
    }
  }

  private static void addLearner(RealEtcd etcd, String url) {
    etcd.call("cluster/member/add", "{\"isLearner\":true,\"peerURLs\":[\"" + url + "\"]}");
  }

  private static void assertRefused(String why, Executable call) {
    String said = assertThrows(Throwable.class, call).getMessage();
    assertTrue(said.contains(why), said);
  }

  private List<String> peerUrls() {
    return inspect().members().stream().flatMap(m -> m.peerUrls().stream()).sorted().toList();
  }

  private Path database() {
    return dir.resolve("data/member/snap/db");
  }

  @ParameterizedTest
  @MethodSource("versions")
  void knowsTheRevisionAfterACompaction(EtcdBinaries binaries) throws Exception {
    try (RealEtcd etcd = etcd(binaries)) {
      etcd.foundAlone().awaitSettled();
      etcd.putMany("key", 3);
      for (int i = 0; i < 3; i++) {
        etcd.delete("key" + i);
      }
      etcd.call("kv/compaction", "{\"revision\":\"7\",\"physical\":true}");
      assertEquals(7, etcd.status().revision());
      etcd.stop();
    }

    assertEquals(7, inspect().revision());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void isIntactAfterAKillAndHasTheLastAcknowledgedEntry(EtcdBinaries binaries) throws Exception {
    RealEtcd.Status status;
    try (RealEtcd etcd = etcd(binaries)) {
      etcd.foundAlone().awaitSettled();
      etcd.putMany("key", 50);
      status = etcd.status();
      etcd.kill();
    }

    DataDescriptor found = inspect();

    assertEquals(DataDescriptor.State.INTACT, found.state(), found.detail());
    assertEquals(status.clusterId(), found.clusterId());
    assertEquals(status.index(), found.index());
    assertTrue(found.revision() <= status.revision(), "the database is never ahead of the log");
    assertEquals(List.of("solo"), found.members().stream().map(Member::name).toList());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void readsALogWithPurgedSegments(EtcdBinaries binaries) throws Exception {
    RealEtcd.Status status;
    String[] flags = {"--snapshot-count", "10", "--max-wals", "1", "--max-snapshots", "1"};
    try (RealEtcd etcd = etcd(binaries)) {
      etcd.foundAlone(flags).awaitSettled();
      for (int i = 0; i < 140; i++) {
        etcd.put("large" + i % 3, new byte[1_000_000]);
      }
      etcd.stop();
      etcd.foundAlone(flags).awaitSettled();
      // etcd purges unneeded files when it starts and every 30 seconds.
      await().atMost(Duration.ofMinutes(2)).until(() -> segments().get(0).sequence() > 0);
      status = etcd.status();
      etcd.stop();
    }

    DataDescriptor found = inspect();

    assertEquals("", found.detail());
    assertEquals(status.index(), found.index());
    assertEquals(status.revision(), found.revision());
    assertEquals(status.clusterId(), found.clusterId());
    assertEquals(1, found.members().size());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void aRestoreHasNoMembersOfThePreviousCluster(EtcdBinaries binaries) throws Exception {
    String snapshot = dir.resolve("snapshot.db").toString();
    try (RealEtcd previous = new RealEtcd(binaries, "former", dir.resolve("former"))) {
      previous.foundAlone().awaitSettled();
      previous.tool("etcdctl", "--endpoints", previous.clientUrl, "snapshot", "save", snapshot);
    }
    try (RealEtcd etcd = etcd(binaries)) {
      etcd.tool(
          binaries.has("etcdutl") ? "etcdutl" : "etcdctl",
          "snapshot",
          "restore",
          snapshot,
          "--name=solo",
          "--data-dir=" + etcd.dataDir,
          "--initial-cluster=" + etcd.initialMember(),
          "--initial-advertise-peer-urls=" + etcd.peerUrl);
      List<Member> restored = inspect().members();
      assertEquals(
          List.of(List.of(etcd.peerUrl)), restored.stream().map(Member::peerUrls).toList());

      etcd.foundAlone("--snapshot-count", "10").awaitSettled();
      etcd.putMany("key", 30);
      etcd.stop();
      assertEquals(List.of("solo"), inspect().members().stream().map(Member::name).toList());
    }
  }

  private List<Segment> segments() throws IOException {
    return MemberFiles.segments(dir.resolve("data/member/wal"));
  }
}
