package sh.crit.e2d.core.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LazyProviderTest {
  /** An inherited default method would silently hide the provider's own. */
  @Test
  void forwardsEveryMethod() {
    assertEquals(
        List.of(), Stream.of(LazyProvider.class.getMethods()).filter(Method::isDefault).toList());
  }
}
