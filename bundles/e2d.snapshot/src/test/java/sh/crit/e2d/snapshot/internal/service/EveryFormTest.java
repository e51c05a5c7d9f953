package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots.TestRestore;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.testing.CtlEtcd;
import sh.crit.e2d.snapshot.internal.testing.RealParts;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.storage.file.internal.FileStorage;
import sh.crit.e2d.storage.s3.internal.S3Settings;
import sh.crit.e2d.storage.s3.internal.S3Storage;
import sh.crit.e2d.testkit.cloud.RealS3;

/** Each pair of a store and a form, with a real etcd and a real S3 server. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EveryFormTest {
  private static final int KEYS = 20;

  private Path dir;
  private RealS3 server;
  private CtlEtcd etcd;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    Files.createDirectories(dir.resolve("store"));
    Files.createDirectories(dir.resolve("objects/backups"));
    server = new RealS3(dir.resolve("objects"), dir.resolve("s3-server.log"));
    etcd = new CtlEtcd(dir.resolve("etcd"), dir, true);
    for (int i = 0; i < KEYS; i++) {
      etcd.ctl("put", "key" + i, "value" + i);
    }
    etcd.ctl("del", "key7");
  }

  @AfterAll
  void stop() throws IOException {
    etcd.close();
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "file, GZIP, true",
    "s3, NONE, false",
    "s3, NONE, true",
    "s3, GZIP, false",
    "s3, GZIP, true",
    "spaces, NONE, false",
    "spaces, NONE, true",
    "spaces, GZIP, false",
  })
  void aRestoreTestFindsTheSameKeys(String store, Compression compression, boolean encrypted)
      throws Exception {
    String name = store + "-" + compression + "-" + encrypted;
    CompressionSettings settings =
        compression == Compression.NONE
            ? CompressionSettings.NONE
            : new CompressionSettings(compression, 1);
    RealParts parts = new RealParts(etcd, dir);
    BackupNode node =
        RealBackupTest.node(
            parts,
            BackupFormat.unpadded(BackupFormat.Family.OWN, encrypted, settings),
            store.equals("file") ? new FileStorage() : s3(),
            folder(store) + name,
            dir.resolve("data-" + name));
    BackupView made = node.service().make(false, line -> {});

    TestRestore testRestore = node.service().testRestore("", line -> {});

    assertEquals(compression.name().toLowerCase(java.util.Locale.ROOT), made.compression());
    assertEquals(encrypted ? "sealed" : "none", made.encryption());
    assertEquals(made.id(), testRestore.backup().id());
    assertEquals(parts.status(etcd.endpoint, Duration.ZERO).revision(), testRestore.revision());
    assertEquals(KEYS - 1, testRestore.keys());
    assertTrue(testRestore.compared(), "the restored etcd has the hash of the member");
  }

  private String folder(String store) {
    return switch (store) {
      case "s3" -> "s3://backups/forms/";
      case "spaces" -> "https://fra1.digitaloceanspaces.com/backups/forms/";
      default -> dir.resolve("store").toUri().toString();
    };
  }

  /** Both kinds of address lead to the server on loopback. */
  private StorageProvider s3() throws E2dException {
    String endpoint = server.endpoint().toString();
    Map<String, Object> values =
        Map.of("endpoint", endpoint, "spacesEndpoint", endpoint, "pathStyle", true);
    return new S3Storage(
        (S3Settings.Config)
            Proxy.newProxyInstance(
                S3Storage.class.getClassLoader(),
                new Class<?>[] {S3Settings.Config.class},
                (proxy, method, arguments) ->
                    values.getOrDefault(method.getName(), method.getDefaultValue())));
  }
}
