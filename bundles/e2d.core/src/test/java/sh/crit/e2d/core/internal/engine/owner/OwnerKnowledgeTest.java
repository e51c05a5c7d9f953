package sh.crit.e2d.core.internal.engine.owner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.state.OwnerMemory.Content;

class OwnerKnowledgeTest {
  /**
   * Only an empty home is set to this machine. A new member may have joined a clone, and must not
   * rewrite a lost record.
   */
  @Test
  void aNewMemberCountsAsMovedButABootstrappingNodeDoesNot() {
    OwnerKnowledge empty = OwnerKnowledge.of(Content.of("store", 0, "here"));

    assertEquals("joined", empty.joining().startingOver("store", 1).saved().home());
    assertEquals("", empty.startingOver("store", 1).saved().home());
  }
}
