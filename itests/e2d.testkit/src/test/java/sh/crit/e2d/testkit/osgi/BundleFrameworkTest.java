package sh.crit.e2d.testkit.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static sh.crit.e2d.testkit.osgi.BundleOptions.dependency;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.ops4j.pax.exam.Option;

class BundleFrameworkTest {
  @RegisterExtension final BundleFramework framework = new BundleFramework();

  @Test
  void aBundleThatDoesNotStartFailsTheTest(@TempDir Path storage) {
    Option withoutItsImports = dependency("bcutil-jdk18on");

    AssertionError failure =
        assertThrows(AssertionError.class, () -> framework.start(storage, withoutItsImports));

    assertEquals("bcutil did not start; the log says why", failure.getMessage());
  }
}
