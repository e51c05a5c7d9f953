package sh.crit.e2d.storage.s3.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * The contract against the S3 server that the environment names. The check {@code real-servers}
 * starts the server and runs this class, which a build leaves out.
 */
class RealS3Contract extends StoreContract {
  private final String url = "s3://bucket/" + UUID.randomUUID() + "/etcd.snapshot";

  @Override
  protected Store open() throws E2dException {
    return open(url, settings(), System.getenv());
  }

  private static Store open(String url, S3Settings settings, Map<String, String> environment)
      throws E2dException {
    return S3Store.open(
        Location.parse(url),
        settings,
        environment,
        new S3Connection(new Proxies(Map.of())),
        Clock.systemUTC());
  }

  private static S3Settings settings() throws E2dException {
    String endpoint = Objects.requireNonNull(System.getenv("S3_SERVER"), "S3_SERVER is not set");
    return S3Settings.of("", endpoint, true);
  }

  @Test
  void aLargeObjectIsCopiedInParts() throws Exception {
    byte[] bytes = new byte[11 << 20];
    new Random(1).nextBytes(bytes);
    try (Store store = open(url, settings().withSizes(5 << 20, 5 << 20), System.getenv());
        Upload upload = store.write("a")) {
      upload.stream().write(bytes);
      StoredObject written = upload.complete(Condition.ABSENT);

      StoredObject first = store.copy("a", "b", Condition.ABSENT);
      StoredObject second = store.copy("a", "b", Condition.unchanged(first));

      assertEquals(List.of(written, second), store.list(""));
      try (InputStream in = store.read("b", 0)) {
        assertArrayEquals(bytes, in.readAllBytes());
      }
    }
  }

  @Test
  void saysWhatMustBeCorrected() throws Exception {
    String key = System.getenv("E2D_AWS_ACCESS_KEY");
    assertUnusable("there is no bucket", "s3://none/etcd", System.getenv());
    assertUnusable(
        "credentials", url, Map.of("E2D_AWS_ACCESS_KEY", key, "E2D_AWS_SECRET_KEY", "x"));
    assertUnusable(
        "credentials", url, Map.of("E2D_AWS_ACCESS_KEY", "x", "E2D_AWS_SECRET_KEY", "x"));
  }

  private static void assertUnusable(String words, String url, Map<String, String> environment)
      throws E2dException {
    try (Store store = open(url, settings(), environment)) {
      E2dException e = assertThrows(E2dException.class, () -> store.find("a"));
      assertEquals(ErrorCode.STORAGE_UNUSABLE, e.code(), e.getMessage());
      assertTrue(e.getMessage().contains(words), e.getMessage());
    }
  }
}
