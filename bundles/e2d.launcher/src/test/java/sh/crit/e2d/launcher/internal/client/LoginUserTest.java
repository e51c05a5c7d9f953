package sh.crit.e2d.launcher.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class LoginUserTest {
  private static final Map<String, String> SUDO = Map.of("SUDO_USER", "alice");

  @Test
  void kernelOverridesTheEnvironment() {
    assertEquals("root", LoginUser.of("0", SUDO));
    assertEquals("1234567890", LoginUser.of("1234567890", SUDO));
  }

  @Test
  void sudoCountsWithoutALoginSession() {
    assertEquals("alice", LoginUser.of("4294967295", SUDO));
    assertEquals("alice", LoginUser.of("", SUDO));
    assertEquals("", LoginUser.of("", Map.of()));
  }
}
