package sh.crit.e2d.core.internal.companion;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.core.internal.BenchEtcds;
import sh.crit.e2d.core.internal.service.MemberReport;
import sh.crit.e2d.core.internal.service.Stragglers;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.notice.Notice;

class HiddenMembersTest {
  @ParameterizedTest
  @CsvSource({
    "https://127.0.0.1:2379, https://127.0.0.1:2379, UNKNOWN",
    "https://127.0.0.1:2379, https://localhost:2379, UNKNOWN",
    "https://[::1]:2379, https://[::1]:2379, UNKNOWN",
    "https://m2:2379, https://m2:2379, UNKNOWN",
    "https://balancer:2379, https://m2:2379, UNKNOWN",
    "https://mN:2379, https://m2:2379, UNREACHABLE"
  })
  void membersThatShareAUrlAreNotReportedAsDown(
      String advertised, String configured, MemberView.Status others, @TempDir Path dir) {
    SecondMember etcds = new SecondMember(advertised);
    ClusterTracker tracker =
        new ClusterTracker(
            etcds, List.of(configured), dir.resolve("members"), InstantSource.system());
    tracker.poll();
    ClusterView view = tracker.poll();
    List<MemberView> asked =
        new MemberReport(etcds, new Stragglers(""), () -> 0)
            .of(view.current().orElseThrow(), any -> Optional.empty());
    List<MemberView> members = HiddenMembers.mark(asked, view.answers());

    assertEquals(
        List.of(others, MemberView.Status.HEALTHY, others),
        members.stream().map(MemberView::status).toList());
    assertEquals(
        others == MemberView.Status.UNKNOWN,
        MemberReport.unreachable(members, false, false).isEmpty());
    assertEquals("https://m2:2380", view.peerUrl());
    assertEquals(List.of(), Notice.messages(view.warnings()));
  }

  /** The second of three members answers at every URL. */
  private static final class SecondMember extends BenchEtcds {
    private final List<Member> listed;

    SecondMember(String url) {
      listed =
          LongStream.of(1, 2, 3)
              .mapToObj(id ->
                  new Member(
                      id,
                      "m" + id,
                      List.of("https://m" + id + ":2380"),
                      List.of(url.replace("N", "" + id)),
                      false))
              .toList();
    }

    @Override
    public MemberStatus status(String url, Duration deadline) {
      return new MemberStatus(7, 2, 3, 2, 1, 10, 1, false, "3.7.0", List.of(), "", "", 1, 0, 1);
    }

    @Override
    public List<Member> known(String url, Duration deadline) {
      return listed;
    }

    @Override
    public ClusterReading read(List<String> urls, Duration deadline) {
      return new ClusterReading(7, listed, 3, 2, 10, urls.get(0));
    }
  }
}
