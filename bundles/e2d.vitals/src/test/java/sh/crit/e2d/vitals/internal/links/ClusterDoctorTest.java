package sh.crit.e2d.vitals.internal.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.internal.cluster.Measurements.Timers;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.files.NodeFiles;

class ClusterDoctorTest {
  @TempDir Path dir;
  private final ScriptedGossip one = new ScriptedGossip();
  private final ScriptedGossip two = new ScriptedGossip();

  private ClusterDoctor doctor(String name, ScriptedGossip own, ScriptedGossip other) {
    NodeInfo info =
        ScriptedGossip.node(
            name, ScriptedGossip.closedPort(), ScriptedGossip.closedPort(), NodeStatus.RUNNING);
    own.publish(info);
    own.other = other;
    other.hear(info, Duration.ZERO);
    return new ClusterDoctor(
        own,
        own,
        new ClusterDoctor.Settings(new NodeFiles(dir), Timers.DEFAULT, 1),
        () -> 0,
        node -> List.of(new Finding(node, "platform", Result.PASSED, "fine", "")));
  }

  @Test
  void portsAreTriedInBothDirectionsAndAPreviousPeerOnlyWarns() {
    one.seeds(List.of(ScriptedGossip.closedPort()));
    try (ClusterDoctor first = doctor("n1", one, two);
        ClusterDoctor second = doctor("n2", two, one)) {
      assertEquals(List.of("n1 FAILED", "n1 WARNING", "n2 FAILED"), ports(first.examine()));
      assertEquals(List.of("n2 FAILED", "n1 FAILED", "n1 WARNING"), ports(second.examine()));
      assertTrue(
          first
              .examine()
              .findings()
              .contains(new Finding("n2", "platform", Result.PASSED, "fine", "")));
    }
  }

  private static List<String> ports(DoctorView view) {
    return view.findings().stream()
        .filter(each -> each.check().equals("ports"))
        .map(each -> each.node() + " " + each.result())
        .distinct()
        .toList();
  }

  @Test
  void anEarlierVersionOrAnIncompleteAnswerIsUnchecked() {
    doctor("n2", two, one).close();
    try (ClusterDoctor first = doctor("n1", one, two)) {
      assertEquals(List.of(Result.UNCHECKED), ofSecond(first.examine()));
      two.responders.put(ClusterDoctor.TOPIC, text -> "[{\"node\":\"n2\"}]");
      assertEquals(List.of(Result.UNCHECKED), ofSecond(first.examine()));
    }
  }

  private static List<Result> ofSecond(DoctorView view) {
    return view.findings().stream()
        .filter(each -> each.node().equals("n2"))
        .map(Finding::result)
        .toList();
  }
}
