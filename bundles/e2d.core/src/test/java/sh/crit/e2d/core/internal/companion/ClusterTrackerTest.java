package sh.crit.e2d.core.internal.companion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.BenchEtcds;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.notice.Notice;

/** Each test begins with a companion that has found three members through the first. */
class ClusterTrackerTest {
  private static final long ID = 0xc1;
  private static final String BALANCER = "http://balancer:2379";

  @TempDir Path dir;
  private final Etcds etcds = new Etcds();
  private Instant now = Instant.EPOCH;
  private ClusterTracker tracker;

  @BeforeEach
  void followThreeMembers() {
    etcds.run(ID, 100, 1, 2, 3);
    restart(1);
    assertReads(1);
  }

  @Test
  void aReplacedEndpointIsNamedAndNotNeededAfterARestart() {
    etcds.stop(1);
    assertReads(2);
    etcds.run(ID, 110, 2, 3, 4);
    tracker.poll();
    restart(1);
    assertReads(2, "set it to http://m2:2379, http://m3:2379, http://m4:2379");
    restart(4);
    assertReads(4);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 500})
  void aWipedInitialMemberIsNotFollowedWhateverItsRevision(long revision) {
    etcds.run(ID, revision, 1);
    assertReads(2, "not the one at " + url(1));
    restart(1);
    etcds.loseLeader(2, 3);
    assertWaitsAt(2);
    etcds.run(ID, 101, 1, 2, 3);
    etcds.run(ID, revision, 1);
    assertReads(2, "not the one at " + url(1));
    etcds.stop(2);
    etcds.loseLeader(3);
    assertWaitsAt(3);
  }

  @Test
  void aWipedInitialMemberIsReadWithAWarningOnlyUntilTheOthersAreBack() {
    etcds.stop(2, 3);
    etcds.run(ID, 1, 1);
    assertReads(1, "without m2, m3, which had reached revision 100");
    restart(1);
    etcds.run(ID, 500, 1);
    assertReads(1, "without m2, m3");
    etcds.run(ID, 100, 1, 2, 3);
    etcds.run(ID, 500, 1);
    assertReads(2, "not the one at " + url(1));
    assertReads(2, "not the one at " + url(1));
  }

  @Test
  void theOthersAreAwaitedForADay() {
    etcds.stop(2, 3);
    etcds.run(ID, 1, 1);
    assertReads(1, "without m2, m3");
    now = now.plus(Duration.ofDays(1));
    assertReads(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 5_000_000_000L})
  void aResetClusterIsNotLeftWhenItsPreviousMembersReturn(long revision) {
    etcds.stop(2, 3);
    etcds.run(ID, revision, 1);
    assertReads(1);
    etcds.run(ID, 200, 1, 2, 3);
    etcds.run(ID, revision, 1);
    assertReads(1, "not the one at " + url(2));
    etcds.stop(1);
    assertEquals("", tracker.poll().source());
  }

  @Test
  void aRestoreOfTheWipedInitialMemberEndsTheWaitForTheOthers() {
    etcds.stop(2, 3);
    etcds.run(ID, 1, 1);
    assertReads(1, "without m2, m3");
    etcds.run(ID, 5_000_000_000L, 1);
    assertReads(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {ID, 0xc2})
  void aClusterThatIsRestoredInPlaceIsFollowed(long id) {
    etcds.run(id, 50, 1, 2, 3);
    restart(1);
    assertReads(1);
  }

  @Test
  void otherEndpointsMeanAnotherClusterButMoreOfThemDoNot() {
    etcds.run(0xc2, 5, 7);
    restart(7, 1);
    assertReads(1, "not the one at " + url(7));
    restart(7);
    assertReads(7);
  }

  @ParameterizedTest
  @ValueSource(longs = {ID, 0xc2})
  void aNewCompanionDoesNotChooseBetweenTwoClusters(long id) throws IOException {
    Files.delete(file());
    etcds.run(id, 1, 1);
    restart(1, 2);
    assertEquals(NodeStatus.REFUSED, tracker.poll().state());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "{}", "[1]", "{endpoints: [], followed: {}, former: []}"})
  void aDamagedFileIsIgnored(String text) throws IOException {
    Files.writeString(file(), text);
    restart(1);
    assertReads(1);
  }

  private Path file() {
    return dir.resolve("members.json");
  }

  @Test
  void aConfiguredLoadBalancerDoesNotStandForAMember() {
    tracker = new ClusterTracker(etcds, List.of(BALANCER), file(), () -> now);
    for (long backend : List.of(1L, 2L)) {
      etcds.backend = backend;
      tracker.poll();
    }
    etcds.backend = 3;
    ClusterView view = tracker.poll();

    assertEquals(url(1), view.source());
    assertEquals(
        List.of(url(1), url(2), url(3)),
        view.current().orElseThrow().members().stream()
            .flatMap(each -> each.clientUrls().stream())
            .toList());
  }

  private void restart(long... endpoints) {
    List<String> urls = LongStream.of(endpoints).mapToObj(ClusterTrackerTest::url).toList();
    tracker = new ClusterTracker(etcds, urls, file(), () -> now);
  }

  private void assertReads(long member, String... warnings) {
    ClusterView view = tracker.poll();
    assertEquals(NodeStatus.RUNNING, view.state(), view.reason());
    assertEquals(url(member), view.source());
    String all = Notice.messages(view.warnings()).toString();
    assertEquals(warnings.length, Notice.messages(view.warnings()).size(), all);
    assertTrue(Stream.of(warnings).allMatch(all::contains), all);
  }

  private void assertWaitsAt(long member) {
    ClusterView view = tracker.poll();
    assertEquals(NodeStatus.DEGRADED, view.state());
    assertEquals(url(member), view.source());
    assertTrue(view.reason().contains("has started a new cluster"), view.reason());
  }

  private static String url(long member) {
    return "http://m" + member + ":2379";
  }

  /** Members that may belong to different clusters. The last of each is its leader. */
  private static final class Etcds extends BenchEtcds {
    private final Map<String, ClusterReading> running = new ConcurrentHashMap<>();
    private volatile long backend;

    void run(long cluster, long revision, long... ids) {
      List<Member> all =
          LongStream.of(ids)
              .mapToObj(id ->
                  new Member(
                      id, "m" + id, List.of("http://m" + id + ":2380"), List.of(url(id)), false))
              .toList();
      for (long id : ids) {
        running.put(
            url(id), new ClusterReading(cluster, all, ids[ids.length - 1], 2, revision, url(id)));
      }
    }

    void stop(long... ids) {
      LongStream.of(ids).forEach(id -> running.remove(url(id)));
    }

    void loseLeader(long... ids) {
      for (long id : ids) {
        running.compute(
            url(id),
            (url, was) ->
                new ClusterReading(was.clusterId(), was.members(), 0, 3, was.revision(), url));
      }
    }

    @Override
    public MemberStatus status(String url, Duration deadline) throws E2dException {
      if (url.equals(BALANCER)) {
        return status(url(backend), deadline);
      }
      ClusterReading own = running.get(url);
      if (own == null) {
        throw new E2dException(ErrorCode.UNREACHABLE, "etcd.status", url, "connection refused");
      }
      long id =
          own.members().stream().filter(each -> each.isServedAt(url)).findAny().orElseThrow().id();
      return new MemberStatus(
          own.clusterId(),
          id,
          own.leaderId(),
          own.term(),
          1,
          own.revision(),
          1,
          false,
          "3.6.0",
          List.of(),
          "",
          "",
          1,
          0,
          1);
    }

    @Override
    public ClusterReading read(List<String> urls, Duration deadline) throws E2dException {
      if (status(urls.get(0), deadline).leaderId() == 0) {
        throw new E2dException(ErrorCode.NO_QUORUM, "etcd.read", urls.get(0), "no leader");
      }
      ClusterReading own = running.get(urls.get(0).equals(BALANCER) ? url(backend) : urls.get(0));
      return new ClusterReading(
          own.clusterId(), own.members(), own.leaderId(), own.term(), own.revision(), urls.get(0));
    }
  }
}
