package sh.crit.e2d.snapshot.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.machine.NodeMemory;

class InheritedEncryptionTest {
  @TempDir Path dir;

  private NodeMemory.Fact fact() {
    return new NodeMemory(dir, List.of()).encryption();
  }

  private static E2dException refusal(InheritedEncryption inheritance, boolean wasEncrypted) {
    return assertThrows(E2dException.class, () -> inheritance.requireInForce("url", wasEncrypted));
  }

  @Test
  void nothingIsStoredInTheClearAfterAnEncryptedBackupWasRestored() throws E2dException {
    InheritedEncryption undecided = new InheritedEncryption(Optional.of(fact()), true);
    undecided.requireInForce("url", false);
    undecided.inherit();
    assertEquals(ErrorCode.REFUSED_FOR_NOW, refusal(undecided, false).code());
  }

  @Test
  void anEncryptedBackupInTheStoreIsRemembered() {
    refusal(new InheritedEncryption(Optional.of(fact()), true), true);
    assertTrue(fact().recall().isPresent());
  }

  /** The next start would refuse encryption without a key. */
  @Test
  void aNodeWithoutTheKeyRefusesButRemembersNothing() throws E2dException {
    InheritedEncryption keyless = new InheritedEncryption(Optional.of(fact()), false);
    keyless.inherit();
    assertTrue(refusal(keyless, true).getMessage().endsWith("or set snapshot.encryption to false"));
    assertEquals(Optional.empty(), fact().recall());
  }
}
