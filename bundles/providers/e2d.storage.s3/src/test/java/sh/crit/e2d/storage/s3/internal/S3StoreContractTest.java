package sh.crit.e2d.storage.s3.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.Upload;

@ExtendWith(S3Server.Extension.class)
@Tag("long")
class S3StoreContractTest extends StoreContract {
  private final S3Server server;
  private final String url;

  S3StoreContractTest(S3Server server) throws E2dException {
    this.server = server;
    this.url = "s3://" + server.bucket() + "/folder/etcd.snapshot";
  }

  @Override
  protected Store open() throws E2dException {
    return server.open(url, server.settings());
  }

  @Test
  void eachPartOfAnUploadCountsAsARequest() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    try (Store store = open()) {
      assertTrue(store.countRequests(requests::incrementAndGet));
      try (Upload upload = store.write("large")) {
        upload.stream().write(new byte[20 << 20]);
        upload.complete(Condition.NONE);
      }
    }
    assertTrue(requests.get() >= 4, "its beginning, two parts and its end: " + requests);
  }
}
