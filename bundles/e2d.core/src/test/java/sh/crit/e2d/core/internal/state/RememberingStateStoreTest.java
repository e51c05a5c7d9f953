package sh.crit.e2d.core.internal.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.common.machine.NodeMemory;

class RememberingStateStoreTest {
  private static final NodeState MEMBER = NodeState.NEW.withName("n1").withHeldData(true);

  @TempDir Path dir;

  private StateStore store() {
    NodeMemory memory = new NodeMemory(dir.resolve("data"), List.of(dir.resolve("outside")));
    return new RememberingStateStore(new FileStateStore(file()), memory.data());
  }

  private Path file() {
    return dir.resolve("data/state.json");
  }

  private boolean heldDataAfterTheLoss() throws Exception {
    Files.delete(file());
    return store().load().heldData();
  }

  @Test
  void aNodeWithAnEmptiedDirectoryKnowsThatItHadData() throws Exception {
    assertFalse(store().load().heldData());
    store().save(MEMBER);
    assertTrue(heldDataAfterTheLoss());
  }

  @Test
  void dataThatWasGivenUpIsForgotten() throws Exception {
    store().save(MEMBER);
    store().save(MEMBER.withHeldData(false));
    assertFalse(heldDataAfterTheLoss());
  }

  @Test
  void aStateWithoutMemoryIsRememberedWhenItIsRead() throws Exception {
    new FileStateStore(file()).save(MEMBER);
    store().load();
    assertTrue(heldDataAfterTheLoss());
  }
}
