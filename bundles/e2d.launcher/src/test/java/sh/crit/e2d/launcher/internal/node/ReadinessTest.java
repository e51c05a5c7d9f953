package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;

class ReadinessTest {
  private static final String DEGRADED = "node: a, state: degraded, etcdPid: 7";
  private static final String QUORUM =
      """
      , members: [{name: b, role: leader, status: unknown, stance: active, ailment: ''}],
      lastSnapshot: {revision: 3, time: t, verified: true}, standby: null, backups: ok,
      ailments: [{member: a, cause: slow_disk, summary: s, remedy: r}]
      """;

  @Test
  void runningNodeServes() throws E2dException {
    Readiness ready =
        Readiness.parse("{\"node\":\"a\",\"state\":\"RUNNING\",\"reason\":\"leads\"}");
    assertTrue(ready.serves());
    assertFalse(ready.waits());
    assertEquals("a is RUNNING: leads", ready.text());
  }

  @Test
  void waitingNodeReportsWhatItWaitsFor() throws E2dException {
    Readiness ready =
        Readiness.parse(
            "{\"node\":\"a\",\"state\":\"waiting\",\"reason\":\"\",\"waitingFor\":[\"b\",\"c\"]}");
    assertTrue(ready.waits());
    assertEquals(List.of("b", "c"), ready.waitingFor());
    assertEquals(String.format("a is waiting%n  waiting for b%n  waiting for c"), ready.text());
  }

  @Test
  void reportsTheWarningsOfANodeThatDoesNotServe() throws E2dException {
    String status =
        "{\"node\":\"a\",\"state\":\"%s\",\"reason\":\"r\",\"warnings\":[\"the port is in use\"]}";
    String report = complete(String.format(status, "waiting")).report();
    assertTrue(
        report.startsWith(String.format("a is waiting: r%n  warning: the port is in use%n")),
        report);
    assertEquals("a is running: r", Readiness.parse(String.format(status, "running")).report());
  }

  @Test
  void refusingNodeDoesNotWaitForItsPeers() throws E2dException {
    Readiness ready = Readiness.parse("{\"node\":\"a\",\"state\":\"refused\"}");
    assertTrue(ready.refuses());
    assertFalse(ready.waits());
    assertTrue(ready.text().contains("e2d status"), ready.text());
  }

  @Test
  void startingNodeNeitherServesNorWaits() throws E2dException {
    Readiness ready = Readiness.parse("{\"node\":\"a\",\"state\":\"JOINING\"}");
    assertFalse(ready.serves());
    assertFalse(ready.waits());
  }

  @Test
  void isDegradedOnlyWhileClientsCanWrite() throws E2dException {
    Readiness lost = coded(DEGRADED, "x", WaitingState.QUORUM);
    assertEquals("unavailable: waiting for x [no-quorum]", lost.line());
    assertTrue(lost.report().startsWith("a is unavailable"), lost.report());
    assertEquals(
        "possibly unavailable: waiting for x [etcd-timeout]",
        coded(DEGRADED, "x", WaitingState.UNANSWERED).line());
    assertEquals(
        "degraded: waiting for x [member-unhealthy]",
        coded(DEGRADED + QUORUM, "x", WaitingState.SICKNESS).line());
  }

  @Test
  void assessesTheWaitForADiskOrAName() throws E2dException {
    String disk = coded("state: waiting", "x", WaitingState.DISK).report();
    for (String line :
        List.of("condition: Unavailable", "writes: not", "data: unknown", "action: [disk-not")) {
      assertTrue(disk.contains(line), disk);
    }
    String name = coded("state: waiting, etcdPid: 7", "x", WaitingState.OWN_NAME).report();
    assertTrue(
        name.contains("condition: Possibly unavailable") && name.contains("action: [name-"), name);
  }

  @Test
  void decidesByCodesWhateverTheWording() throws E2dException {
    String reading = "a backup to bootstrap from: " + BackupState.STILL_READ;
    assertTrue(coded("state: waiting", reading, WaitingState.STORE).readsBackups());
    assertFalse(coded("state: waiting", reading, WaitingState.OVERDUE).readsBackups());
    assertTrue(coded("state: starting", "x", WaitingState.MOMENT).readsData());
    assertFalse(coded("state: starting, clusterId: c", "x", WaitingState.MOMENT).readsData());
    assertTrue(coded("state: learner, etcdPid: 7", "x", WaitingState.MOMENT).mayLoad());
    assertFalse(coded("state: learner, etcdPid: 7", "x", WaitingState.SPARE).mayLoad());
    assertTrue(coded(DEGRADED + QUORUM, "x", WaitingState.SICKNESS).lagsBehindQuorum());
    assertFalse(coded(DEGRADED, "x", WaitingState.SICKNESS).lagsBehindQuorum());
  }

  static Readiness coded(String fields, String message, WaitingState wait) throws E2dException {
    return complete(
        "{%s, waitingFor: ['%s'], codedWaits: [{code: '%s', message: '%s'}]}"
            .formatted(fields, message, wait.code(), message));
  }

  /** Parses a status in which the fields that are not given are blank. */
  private static Readiness complete(String json) throws E2dException {
    JsonObject status = StatusJson.blank();
    JsonParser.parseString(json).getAsJsonObject().asMap().forEach(status::add);
    return Readiness.parse(status.toString());
  }

  @Test
  void showsAnUnexpectedStatus() {
    E2dException wrong = assertThrows(E2dException.class, () -> Readiness.parse("[oops"));
    assertTrue(wrong.getMessage().contains("[oops"), wrong.getMessage());
  }
}
