package sh.crit.e2d.crypto.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.crypto.BackupKey;

class BackupKeyTest {
  /** The values come from another implementation of HKDF. Stored backups depend on them. */
  @Test
  void theDerivationNeverChanges() {
    BackupKey key =
        Sealing.CIPHER.keyOf(
            HexFormat.of()
                .parseHex("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"));
    assertEquals("19d2ceb657a236aac051b336d53600e2", key.id());
    assertEquals(
        "7a0a1acb25ace6fa6559c3a234bf235d0056a15aaa1b0784509205f0f4568dc7",
        HexFormat.of().formatHex(key.secret()));
  }
}
