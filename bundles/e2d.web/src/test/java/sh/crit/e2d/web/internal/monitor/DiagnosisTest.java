package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificates;
import sh.crit.e2d.internal.keyspace.KeyUsage;
import sh.crit.e2d.internal.standby.StandbyView;

class DiagnosisTest {
  private final SampleCluster cluster = new SampleCluster();

  private void assertHeadline(String text, String command, String where) {
    Headline headline = new Diagnosis(cluster.state()).headline();
    assertEquals(
        List.of(text, command, where),
        List.of(headline.text(), headline.command(), headline.where()));
    // An election is too short for the level at which alerts are critical.
    String outage = headline.cause().equals("election") ? "degraded" : "waiting";
    assertEquals(
        Map.of("Healthy", "fine", "Degraded", "degraded", "Unavailable", outage)
            .get(text.split(":", 2)[0]),
        headline.level());
  }

  private static NodeReport report(
      String certificate, String failure, String late, boolean alerting) {
    return new NodeReport(
        "",
        0,
        null,
        null,
        List.of(new CertificateView("ca", "", "", "", "", certificate, true)),
        failure,
        late,
        false,
        alerting,
        null,
        "",
        null,
        "");
  }

  @Test
  void theAdviceAboutTheQuotaNamesWhatFillsTheDatabase() {
    cluster.warnings = List.of("another", KeyUsage.WARNING + "«pods»");
    String named = ". What fills etcd's database: «pods».";
    cluster.etcd(3, 2, 5, 80);
    assertTrue(new Diagnosis(cluster.state()).headline().help().endsWith(named));

    cluster.alarms = List.of("etcd's database is full: delete keys");
    assertEquals("Delete keys" + named, new Diagnosis(cluster.state()).headline().help());
  }

  @Test
  void aClientCertificateThatEndsIsToldWithoutHidingOtherTrouble() {
    cluster.warnings = List.of(ClientCertificates.WARNING + "a;b expires on Monday; renew it");
    assertHeadline("Degraded: the client certificate a;b expires on Monday.", "e2d certs list", "");
    assertTrue(new Diagnosis(cluster.state()).withoutLateBackup().isFine());
    String ending = new Diagnosis(cluster.state()).headline().cause();

    cluster.warnings = List.of(ClientCertificates.WARNING + "a;b has expired on Monday; renew it");
    assertNotEquals(ending, new Diagnosis(cluster.state()).headline().cause());
    cluster.etcd(2, 2, 5, 80);
    assertEquals("space", new Diagnosis(cluster.state()).headline().cause());
  }

  @Test
  void aSpareAndAReplacedNodeAreNoTrouble() {
    cluster.peer(4, true, NodeStatus.WAITING, false, NodeReport.NONE);
    cluster.lose(5);

    assertHeadline("Healthy: all 3 members are up, and n2 is the leader.", "", "");
    assertEquals(
        List.of("voter", "leader", "voter", "spare"),
        cluster.state().nodes().stream().map(NodeCard::role).toList());
  }

  @Test
  void theLossOfTheLeaderIsToldFromItsFirstSignOn() {
    cluster.peer(2, false, NodeStatus.RUNNING, true, NodeReport.NONE);
    assertHeadline("Degraded: e2d on n2, the leader, is unreachable.", "systemctl start e2d", "n2");

    cluster.lose(2);
    assertHeadline(
        "Unavailable: n2 is unreachable, and the cluster has no leader.", "e2d health --all", "");

    cluster.etcd(1, 3, 6, 10);
    assertHeadline(
        "Degraded: n2 is unreachable; n3 is the leader, and one more failure stops all writes.",
        "systemctl start e2d",
        "n2");
  }

  @Test
  void aNodeThatSaysItsEtcdEndedIsBelievedBeforeAnyQuestion() {
    cluster.peer(3, true, NodeStatus.STARTING, false, NodeReport.NONE);

    assertHeadline(
        "Degraded: n3 is unreachable; n2 is the leader, and one more failure stops all writes.",
        "e2d explain -n 3",
        "n3");
  }

  @Test
  void anotherMemberAtTheAddressIsNoAnswer() {
    cluster.etcds.put(3, cluster.etcds.get(1));

    assertEquals("member-lost n3", new Diagnosis(cluster.state()).headline().cause());
  }

  @Test
  void aStandbyKeepsItsQuorumWhenOnlyE2dIsDown() {
    cluster.standby =
        Optional.of(new StandbyView(StandbyView.Role.STANDBY, "", 0, 0, 0, "", "", false));
    cluster.etcd(1, 1, 6, 10);
    cluster.lose(2);
    assertEquals(
        "Read-only: n2 is unreachable; n1 is the leader, and one more failure may stop the replication.",
        new Diagnosis(cluster.state()).headline().text());

    cluster.lose(3);
    assertEquals("member-lost n2,n3", new Diagnosis(cluster.state()).headline().cause());
    cluster.state = NodeStatus.DEGRADED;
    assertEquals("no-quorum", new Diagnosis(cluster.state()).headline().cause());
  }

  @Test
  void withoutAMajorityItWaitsEvenIfAnOldAnswerNamesALeader() {
    cluster.etcd(1, 1, 6, 10);
    cluster.lose(2);
    cluster.lose(3);
    assertHeadline(
        "Unavailable: this node sees no quorum, because n2 and n3 are unreachable.",
        "systemctl start e2d",
        "n2 and n3");

    cluster.members.clear();
    cluster.state = NodeStatus.WAITING;
    assertHeadline(
        "Unavailable: this node finds no available cluster: own reason.", "e2d plan", "");
    cluster.state = NodeStatus.RESTORING;
    assertHeadline("Unavailable: the cluster is being restored from a backup.", "e2d status", "");
    cluster.state = NodeStatus.REFUSED;
    assertHeadline("Unavailable: this node refuses to act: own reason.", "e2d plan", "");
  }

  @Test
  void aFrozenMajorityIsNoElectionWhileItsNodesStillSayThatTheyRun() {
    cluster.etcds.remove(2);
    cluster.etcds.remove(3);
    assertHeadline(
        "Unavailable: this node sees no quorum, because n2 and n3 are unreachable.",
        "e2d plan",
        "");

    cluster.etcd(1, 1, 6, 10);
    assertHeadline(
        "Degraded: n2 and n3 are unreachable; n1 is the leader, and the quorum is in doubt.",
        "e2d explain -n 3",
        "n2 and n3");
  }

  @Test
  void anEtcdThatRefusesThisNodeIsNotCalledUnreachable() {
    cluster.etcds.clear();
    cluster.state = NodeStatus.DEGRADED;

    assertHeadline(
        "Unavailable: this node finds no available cluster: own reason.", "e2d plan", "");
  }

  @Test
  void anAlertSaysThatBackupsFailOnAnotherNode() {
    cluster.peer(2, true, NodeStatus.RUNNING, true, report("", "no space", "", false));
    String help =
        new Diagnosis(cluster.state()).headline().explainedBy(cluster.state().assessment()).help();
    assertTrue(help.matches(".*Can clients write\\? Yes.*at risk.*backups are failing.*"), help);
  }

  @Test
  void aFollowerWarnsOfTheLeadersBackupsWithoutItsWords() {
    List<String> warning =
        List.of("n2, the leader's node, reports that backups are failing; run e2d status there");
    cluster.own = report("", "no space", "", false);
    cluster.peer(3, true, NodeStatus.RUNNING, true, report("", "no space", "", false));
    assertEquals(List.of(), cluster.state().leaderBackupWarning().stream().toList());

    for (NodeReport ofLeader :
        List.of(report("", "no space", "", false), report("", "", "too old", false))) {
      cluster.peer(2, true, NodeStatus.RUNNING, true, ofLeader);
      assertEquals(warning, cluster.state().leaderBackupWarning().stream().toList());
    }

    cluster.etcd(1, 1, 6, 10);
    assertEquals(List.of(), cluster.state().leaderBackupWarning().stream().toList());
  }

  @Test
  void aLearnerIsNoVoterYet() {
    cluster.members.put(3, MemberView.Role.LEARNER);
    cluster.peer(3, true, NodeStatus.LEARNER, true, NodeReport.NONE);
    assertHeadline(
        "Degraded: the cluster has 2 of 3 voters; n3 is catching up.", "e2d members", "");

    cluster.lose(3);
    assertHeadline("Degraded: the cluster has 2 of 3 voters.", "e2d discover", "");
  }

  @Test
  void eachGraverTroubleTakesThePlaceOfTheOneBefore() {
    cluster.peer(2, true, NodeStatus.RUNNING, true, report("", "", "it is late", false));
    assertHeadline("Degraded: it is late.", "e2d snapshot", "n2");
    assertTrue(new Diagnosis(cluster.state()).withoutLateBackup().isFine());

    cluster.own = report("ends soon", "", "", false);
    assertHeadline("Degraded: a certificate of n1 needs attention.", "e2d status", "n1");

    cluster.peer(2, true, NodeStatus.RUNNING, true, report("", "no room", "", false));
    assertHeadline("Degraded: backups are failing: no room.", "e2d snapshot status", "n2");

    cluster.etcd(3, 2, 5, 80);
    assertHeadline("Degraded: the database of n3 is nearly full.", "e2d status", "n3");

    cluster.peer(4, true, NodeStatus.REFUSED, false, NodeReport.NONE);
    assertHeadline("Degraded: n4 refuses to act: its reason.", "e2d plan", "n4");

    cluster.alarms = List.of("etcd's database is full: delete keys");
    assertHeadline("Unavailable: etcd's database is full.", "etcdctl alarm list", "");
  }

  @Test
  void theLeadersNodeIsInChargeAndWithoutItTheFirstByName() {
    cluster.own = report("", "", "", true);
    assertFalse(cluster.state().isInCharge(node -> true));
    assertTrue(cluster.state().isInCharge(node -> node.report().alerting()));

    cluster.lose(2);
    assertTrue(cluster.state().isInCharge(node -> true));
    cluster.etcd(3, 3, 6, 10);
    assertFalse(cluster.state().isInCharge(node -> true));
  }

  private String causeWith(HealthProblem.Cause cause, String summary) {
    cluster.healthProblems = List.of(new HealthProblem("n3", cause, summary, "mend it"));
    return new Diagnosis(cluster.state()).headline().cause();
  }

  @Test
  void aHealthProblemReplacesItsConsequencesAndKeepsItsCauseWhileTheyChange() {
    assertEquals("member-sick n3", causeWith(HealthProblem.Cause.SLOW_DISK, "n3 takes 800 ms"));
    cluster.etcds.remove(3);
    assertEquals("member-sick n3", causeWith(HealthProblem.Cause.DISK_STALLED, "n3 stands still"));
    assertHeadline("Degraded: n3 stands still.", "e2d status", "");
    assertEquals(
        "Mend it. Without n3, one more failure stops all writes.",
        new Diagnosis(cluster.state()).headline().help());
    assertEquals("data-differs n3", causeWith(HealthProblem.Cause.DATA_DIFFERS, "n3 differs"));
  }

  @Test
  void aLastingHealthProblemHidesNoOtherTrouble() {
    cluster.etcd(2, 2, 5, 80);
    assertEquals(
        "member-warning n3; space", causeWith(HealthProblem.Cause.CLOCK_SKEW, "n3 is early"));
    assertHeadline("Degraded: n3 is early; the database of n2 is nearly full.", "e2d status", "n2");
  }

  @Test
  void aLostQuorumStaysFirstWithItsCause() {
    cluster.etcds.remove(3);
    cluster.lose(2);
    assertEquals("no-quorum", causeWith(HealthProblem.Cause.HUNG, "n3 hangs"));
    assertHeadline(
        "Unavailable: this node sees no quorum, because n2 and n3 are unreachable; n3 hangs.",
        "systemctl start e2d",
        "n2");
    cluster.members.remove(2);
    assertHeadline("Unavailable: this node sees no quorum; n3 hangs.", "e2d status", "");
  }
}
