package sh.crit.e2d.snapshot.internal.codec;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;

/** Tests the library in the bundle. */
class IsalDeflaterTest extends BlockDeflaterContractTest {
  private static Isal isal;

  @BeforeAll
  static void load() {
    assumeTrue(IsalSearchTest.CARRIED, "the bundle has none for this machine");
    NativeLibraries.loadJna();
    isal = Isal.load(NativeLibraries.loadIsal());
  }

  @Override
  protected BlockDeflater open() {
    return new IsalDeflater(isal);
  }
}
