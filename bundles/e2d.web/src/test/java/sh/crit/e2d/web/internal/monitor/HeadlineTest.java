package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.Report;
import sh.crit.e2d.internal.notice.WarningCode;

class HeadlineTest {
  private final SampleCluster cluster = new SampleCluster();

  private Headline headline() {
    return Headline.of(cluster.state().status());
  }

  private void assertHeadline(String cause, String text, String command, String where) {
    Headline is = headline();
    assertEquals(
        List.of(cause, text, command, where),
        List.of(is.cause(), is.text(), is.command(), is.where()));
  }

  @Test
  void theGravestProblemComesFirst() {
    assertHeadline("fine", "Healthy: all 3 members are up, and n2 is the leader.", "", "");

    cluster.reports = List.of(new Report("n2", "backup-failing"));
    assertHeadline("backup-failing", "Degraded: backups are failing.", "e2d snapshot status", "n2");

    cluster.lose(3);
    assertHeadline(
        "member-lost n3; backup-failing",
        "Degraded: n3 is unreachable; one more failure may cost the quorum; backups are failing.",
        "systemctl start e2d",
        "n3");

    cluster.members.clear();
    cluster.reports = List.of();
    cluster.state = NodeStatus.DEGRADED;
    assertHeadline(
        "no-quorum",
        "Unavailable: this node sees no quorum; the cluster has too few voters.",
        "e2d status",
        "");
  }

  @Test
  void theHelpNamesWhatFillsTheDatabase() {
    cluster.warnings =
        List.of(WarningCode.OTHER.of("another"), WarningCode.DATABASE_SPACE.of("«pods» grows"));
    assertTrue(headline().help().endsWith("]. «pods» grows."), headline().help());

    cluster.alarms = List.of(WarningCode.ALARM_NOSPACE.of("delete keys"));
    assertEquals("[alarm-nospace] delete keys. «pods» grows.", headline().help());
  }

  @Test
  void eachClientCertificateThatIsDueChangesTheCause() {
    cluster.warnings = List.of(WarningCode.CLIENT_CERTIFICATE.of("a expires"));
    String expiring = headline().cause();
    cluster.warnings = List.of(WarningCode.CLIENT_CERTIFICATE.of("a has expired"));
    assertNotEquals(expiring, headline().cause());
  }

  @Test
  void aHealthProblemHidesNoOtherProblem() {
    cluster.healthProblems =
        List.of(new HealthProblem("n3", HealthProblem.Cause.CLOCK_SKEW, "n3 is early", "set it"));
    cluster.reports = List.of(new Report("n2", "disk-filling"));
    assertHeadline(
        "member-warning n3; disk-filling",
        "Degraded: n3 is early; the disk of n2 is filling up.",
        "e2d status",
        "n3");
  }

  @Test
  void anAlertSaysWhatIsAtRiskAndItsEndDoesNotCallTheClusterHealthy() {
    cluster.reports = List.of(new Report("n2", "backup-late"));
    NodeStatusView status = cluster.state().status();
    String help = headline().alert("backup", Instant.EPOCH, status).help();
    assertTrue(help.matches("Can clients write\\? Yes.*at risk.*Run the command on n2.*"), help);
    assertEquals(
        "Resolved: all is up.",
        Headline.of(status, Cause.MEMBER_LOST::equals, "all is up", true).text());
  }

  @Test
  void anAlertOnPlainGossipQuotesNoStranger() {
    cluster.warnings =
        List.of(
            WarningCode.REFUSED.of("node forged has another size"),
            WarningCode.NODE_INACTIVE.of("forged is paused"));
    assertTrue(headline().help().contains("forged"));
    assertFalse(
        Headline.of(cluster.state().status(), any -> true, "", false)
            .toString()
            .contains("forged"));
  }

  @Test
  void theLeadersNodeIsInChargeAndWithoutItTheFirstByName() {
    cluster.own = new NodeReport("", 0, null, null, null, true, null, "", null);
    assertFalse(cluster.state().isInCharge(node -> true));
    assertTrue(cluster.state().isInCharge(node -> node.report().alerting()));

    cluster.lose(2);
    assertTrue(cluster.state().isInCharge(node -> true));
    cluster.etcd(3, 3, 6, 10);
    assertFalse(cluster.state().isInCharge(node -> true));
  }

  @Test
  void aSpareHasACardAndAReplacedNodeHasNone() {
    cluster.peer(4, true, NodeStatus.WAITING, false, NodeReport.NONE);
    cluster.lose(5);
    assertEquals(
        List.of("voter", "leader", "voter", "spare"),
        cluster.state().nodes().stream().map(NodeCard::role).toList());
  }
}
