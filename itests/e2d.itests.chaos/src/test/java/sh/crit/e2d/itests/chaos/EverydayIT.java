package sh.crit.e2d.itests.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Three appliances on machines as people have them: see {@link EverydayMachines}. {@link ChaosIT}
 * has machines without IPv4, and addresses that change.
 */
@Tag("long")
@Slots(Slots.ALONE)
class EverydayIT {
  @Test
  void becomeOneClusterThatIsBackedUpAndRestored() throws Exception {
    Namespaces.requireNamespaces();
    String text = Namespaces.run(0, EverydayCluster.class, "everyday", List.of());
    assertTrue(text.contains(EverydayCluster.RESTORED), text);
  }
}
