package sh.crit.e2d.cloud.openstack.internal;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.testkit.cloud.FakeOpenStack;

class SwiftContractTest extends StoreContract {
  private final FakeOpenStack cloud;
  private final SwiftStorage provider;

  SwiftContractTest() throws IOException {
    cloud = new FakeOpenStack();
    provider = new SwiftStorage(cloud.environment(), SwiftStorage.Limits.USUAL);
  }

  @AfterEach
  void end() {
    cloud.close();
  }

  @Override
  protected Store open() throws E2dException {
    return provider.open("swift://backups/a%20folder+/etcd.snapshot");
  }
}
