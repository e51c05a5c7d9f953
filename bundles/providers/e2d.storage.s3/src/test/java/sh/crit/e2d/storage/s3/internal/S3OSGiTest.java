package sh.crit.e2d.storage.s3.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.testkit.osgi.BundleOptions.configAdmin;
import static sh.crit.e2d.testkit.osgi.BundleOptions.declarativeServices;
import static sh.crit.e2d.testkit.osgi.BundleOptions.packaged;
import static sh.crit.e2d.testkit.osgi.BundleOptions.shared;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.util.tracker.ServiceTracker;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.testkit.osgi.BundleFramework;

/** The packaged bundle resolves in a real framework, and its SDK finds its parts. */
class S3OSGiTest {
  private static final List<String> PROPERTIES =
      List.of("aws.accessKeyId", "aws.secretAccessKey", "aws.endpointUrlSts");

  @TempDir Path cache;
  @RegisterExtension final BundleFramework framework = new BundleFramework();
  private ServiceTracker<StorageProvider, StorageProvider> providers;

  @BeforeEach
  void start() throws Exception {
    framework.start(
        cache,
        shared(
            "sh.crit.e2d.api.",
            "sh.crit.e2d.spi.",
            "sh.crit.e2d.internal.",
            "org.slf4j",
            "org.slf4j.event",
            "org.slf4j.spi",
            "org.slf4j.helpers"),
        configAdmin(),
        declarativeServices(),
        packaged("e2d.storage.s3"));
    providers = new ServiceTracker<>(framework.context(), StorageProvider.class, null);
    providers.open();
  }

  @AfterEach
  void clearProperties() {
    PROPERTIES.forEach(System::clearProperty);
  }

  private void configure(String endpoint, String role) throws IOException {
    Map<String, Object> values =
        Map.of("endpoint", endpoint, "pathStyle", true, "roleArn", role, "region", "eu-west-1");
    framework.configure("sh.crit.e2d.storage.s3", values);
  }

  private void find(String url) throws Exception {
    StorageProvider provider = providers.waitForService(30_000);
    assertTrue(provider.accepts(url));
    try (Store store = provider.open(url)) {
      assertTrue(store.find("a").isEmpty());
    }
  }

  /** Tests a whole request except for the network: client, interceptors, credentials, signer. */
  @Test
  void theProviderStartsAndReachesItsStore() throws Exception {
    // No request is sent before the server is known.
    assertNull(providers.getService());
    configure("", "");
    E2dException e =
        assertThrows(E2dException.class, () -> find("https://fra1.digitaloceanspaces.com/bucket"));

    assertTrue(
        e.getMessage().contains("set E2D_DO_SPACES_KEY and E2D_DO_SPACES_SECRET"), e.getMessage());
    assertArrayEquals(
        new String[] {"s3", "https"},
        (String[]) providers.getServiceReference().getProperty("e2d.storage.schemes"));
  }

  @Test
  void anotherServerAndARoleTakeEffectAtOnce() throws Exception {
    System.setProperty("aws.accessKeyId", "AKBASE");
    System.setProperty("aws.secretAccessKey", Cloud.SECRET);
    try (Cloud first = new Cloud();
        Cloud second = new Cloud()) {
      System.setProperty("aws.endpointUrlSts", second.url());
      configure(first.url(), "");
      find("s3://bucket/a");
      configure(second.url(), "arn:aws:iam::123456789012:role/backup");
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .untilAsserted(() -> {
            find("s3://bucket/a");
            assertTrue(second.asked.size() > 0);
          });
      assertEquals("AKBASE eu-west-1", first.asked.get(0));
      assertEquals("AKAssumeRole eu-west-1 token-of-sts", second.asked.get(0));
    }
  }
}
