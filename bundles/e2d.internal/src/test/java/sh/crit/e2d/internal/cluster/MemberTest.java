package sh.crit.e2d.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberTest {
  private static final Member MEMBER =
      new Member(1, "a", List.of("http://10.0.0.1:2380"), List.of("https://10.0.0.1:2379"), false);

  @Test
  void addressIsTheSameWithAndWithoutTls() {
    assertTrue(MEMBER.isAt("http://10.0.0.1:2380"));
    assertTrue(MEMBER.isAt("https://10.0.0.1:2380"));
    assertTrue(MEMBER.isServedAt("http://10.0.0.1:2379"));
  }

  @Test
  void otherAddressesDiffer() {
    assertFalse(MEMBER.isAt("http://10.0.0.11:2380"));
    assertFalse(MEMBER.isAt("https://10.0.0.1:238"));
    assertFalse(MEMBER.isAt(""));
    assertFalse(MEMBER.isServedAt("https://10.0.0.1:2380"));
  }
}
