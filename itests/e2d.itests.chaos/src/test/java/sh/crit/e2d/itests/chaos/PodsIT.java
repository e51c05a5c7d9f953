package sh.crit.e2d.itests.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.itests.chaos.pods.ChartCases;
import sh.crit.e2d.testkit.room.Seats;

/** One case of {@code itests/checks/chart}, with a tenth of the waits of DNS and the kubelet. */
@Tag("long")
@Seats(Seats.ALONE)
class PodsIT {
  @Test
  void aBadUpdateAndItsRollbackCostOnePodAndNoWrite() throws Exception {
    Namespaces.requireNamespaces();
    for (String program : List.of("helm", "kube-apiserver", "kube-controller-manager", "openssl")) {
      assumeTrue(
          Commands.attempt(List.of("sh", "-c", "command -v " + program)).exit() == 0,
          "there is no " + program + " on PATH");
    }
    List<String> arguments = List.of(System.getProperty("e2d.chart"), "10", "bad-image");

    String text = Namespaces.run(0, ChartCases.class, "pods", arguments);

    assertTrue(text.contains("PASSED bad-image"), text);
  }
}
