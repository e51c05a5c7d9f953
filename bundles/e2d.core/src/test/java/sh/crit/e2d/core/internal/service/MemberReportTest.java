package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.api.service.MemberView.Status;
import sh.crit.e2d.core.internal.BenchEtcds;
import sh.crit.e2d.internal.cluster.Member;

class MemberReportTest {
  private final BenchEtcds etcds = new BenchEtcds();

  private List<Status> report(Member... members) {
    return new MemberReport(etcds, new Stragglers(), () -> 0)
        .of(cluster(members), m -> Optional.empty()).stream().map(MemberView::status).toList();
  }

  @Test
  void memberThatAnswersIsHealthy() {
    etcds.answering = Set.of(1L, 3L);
    assertEquals(
        List.of(Status.HEALTHY, Status.UNREACHABLE, Status.HEALTHY),
        report(voter(1), voter(2), voter(3)));
  }

  /** For example, two nodes that got each other's data. */
  @Test
  void anotherMemberAtTheAddressDoesNotCount() {
    etcds.answering = Set.of(1L, 2L);
    Member elsewhere = new Member(3, "n3", voter(3).peerUrls(), voter(2).clientUrls(), false);
    assertEquals(
        List.of(Status.HEALTHY, Status.HEALTHY, Status.UNREACHABLE),
        report(voter(1), voter(2), elsewhere));
  }

  @Test
  void aMemberHasTheZoneOfTheNodeAtItsAddress() {
    List<MemberView> members =
        new MemberReport(etcds, new Stragglers(), () -> 0)
            .of(cluster(voter(1), voter(2)), m -> Optional.empty());
    assertEquals(
        List.of("", "b"),
        MemberReport.withZones(members, Map.of(voter(2).peerUrls().get(0), "b")).stream()
            .map(MemberView::zone)
            .toList());
  }
}
