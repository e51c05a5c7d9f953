package sh.crit.e2d.etcd.data.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Reads the list of members from the data of real members of one cluster. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RealClusterTest {
  @TempDir Path dir;
  private final List<RealEtcd> cluster = new ArrayList<>();

  static Stream<EtcdBinaries> versions() {
    return EtcdBinaries.all();
  }

  @AfterEach
  void endAll() {
    cluster.forEach(RealEtcd::close);
  }

  private RealEtcd member(EtcdBinaries binaries, String name) throws IOException {
    RealEtcd etcd = new RealEtcd(binaries, name, dir.resolve(name));
    cluster.add(etcd);
    return etcd;
  }

  private DataDescriptor inspect(RealEtcd etcd) {
    DataDescriptor found =
        new EtcdDataDirectory(new NodeFiles(etcd.dataDir), Clock.systemUTC()).inspect();
    assertEquals("", found.detail());
    return found;
  }

  private List<RealEtcd> foundTwo(EtcdBinaries binaries) throws Exception {
    RealEtcd first = member(binaries, "first");
    RealEtcd second = member(binaries, "second");
    String initialMembers = first.initialMember() + "," + second.initialMember();
    first.start("new", initialMembers, RealEtcd.STEADY);
    second.start("new", initialMembers, RealEtcd.STEADY);
    first.awaitSettled();
    second.awaitSettled();
    return List.of(first, second);
  }

  /** etcd only adds a member after its voters have been connected for five seconds. */
  private static JsonObject addLearner(RealEtcd through, String peerUrl) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .ignoreExceptionsMatching(AssertionError.class::isInstance)
        .until(
            () ->
                through.call(
                    "cluster/member/add",
                    "{\"peerURLs\":[\"" + peerUrl + "\"],\"isLearner\":true}"),
            answer -> answer.has("member"));
  }

  private static Map<String, Boolean> learners(DataDescriptor found) {
    return found.members().stream()
        .collect(Collectors.toMap(Member::name, Member::learner, (a, b) -> a, TreeMap::new));
  }

  private static Map<String, Member> byName(DataDescriptor found) {
    return found.members().stream().collect(Collectors.toMap(Member::name, Function.identity()));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void everyMemberOfThreeWithALearnerKnowsAllOfThem(EtcdBinaries binaries) throws Exception {
    List<RealEtcd> initialMembers = foundTwo(binaries);
    RealEtcd third = member(binaries, "third");
    addLearner(initialMembers.get(0), third.peerUrl);
    third.start(
        "existing",
        initialMembers.get(0).initialMember()
            + ","
            + initialMembers.get(1).initialMember()
            + ","
            + third.initialMember());
    third.awaitSettled();
    initialMembers.get(0).putMany("key", 5);
    RealEtcd.Status told = initialMembers.get(0).status();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> third.status().revision() == told.revision());
    cluster.forEach(RealEtcd::kill);

    for (RealEtcd etcd : cluster) {
      DataDescriptor found = inspect(etcd);

      assertEquals(told.clusterId(), found.clusterId());
      assertEquals(etcd.name, found.memberName());
      assertEquals(Map.of("first", false, "second", false, "third", true), learners(found));
      byName(found)
          .forEach((name, member) -> {
            RealEtcd is =
                cluster.stream().filter(e -> e.name.equals(name)).findFirst().orElseThrow();
            assertEquals(List.of(is.peerUrl), member.peerUrls());
            assertEquals(List.of(is.clientUrl), member.clientUrls());
          });
    }
    assertNotEquals(inspect(initialMembers.get(0)).memberId(), inspect(third).memberId());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void aPromotedLearnerVotesAndARemovedMemberIsGone(EtcdBinaries binaries) throws Exception {
    RealEtcd first = member(binaries, "first").found().awaitSettled();
    RealEtcd second = member(binaries, "second");
    String id = addLearner(first, second.peerUrl).getAsJsonObject("member").get("ID").getAsString();
    second.start("existing", first.initialMember() + "," + second.initialMember());
    second.awaitSettled();
    awaitDone(first, "cluster/member/promote", "{\"ID\":\"" + id + "\"}");
    second.awaitSettled();
    String gone = "http://127.0.0.1:9";
    JsonObject third = addLearner(first, gone);
    String thirdId = third.getAsJsonObject("member").get("ID").getAsString();
    awaitDone(first, "cluster/member/remove", "{\"ID\":\"" + thirdId + "\"}");
    first.stop();
    second.stop();

    DataDescriptor found = inspect(first);

    assertEquals(Map.of("first", false, "second", false), learners(found));
    assertEquals(
        HexId.format(Long.parseUnsignedLong(id)), HexId.format(byName(found).get("second").id()));
  }

  private static void awaitDone(RealEtcd etcd, String method, String body) {
    await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsMatching(AssertionError.class::isInstance)
        .until(() -> etcd.call(method, body).has("header"));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void aMemberThatWasAddedAndNeverStartedHasNoName(EtcdBinaries binaries) throws Exception {
    RealEtcd first = member(binaries, "first").found().awaitSettled();
    String peerUrl = "http://127.0.0.1:9";
    addLearner(first, peerUrl);
    // From 3.6 on, the log says only with its next entry that this one was committed.
    first.put("after", new byte[1]);
    first.kill();

    Member stranger = byName(inspect(first)).get("");

    assertEquals(List.of(peerUrl), stranger.peerUrls());
    assertEquals(List.of(), stranger.clientUrls());
    assertEquals(true, stranger.learner());
  }
}
