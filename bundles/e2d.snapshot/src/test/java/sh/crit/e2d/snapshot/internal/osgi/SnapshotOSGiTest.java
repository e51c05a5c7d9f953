package sh.crit.e2d.snapshot.internal.osgi;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.testkit.osgi.BundleOptions.configAdmin;
import static sh.crit.e2d.testkit.osgi.BundleOptions.declarativeServices;
import static sh.crit.e2d.testkit.osgi.BundleOptions.packaged;
import static sh.crit.e2d.testkit.osgi.BundleOptions.shared;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.snapshot.internal.testing.FakeRestore;
import sh.crit.e2d.snapshot.internal.testing.NoChanges;
import sh.crit.e2d.testkit.osgi.BundleFramework;

/** Runs the packaged bundle in a real framework, whose services appear one after the other. */
class SnapshotOSGiTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String[] SHARED = {
    "sh.crit.e2d.api.",
    "sh.crit.e2d.spi.",
    "sh.crit.e2d.internal.",
    "sh.crit.e2d.ownership",
    "sh.crit.e2d.ownership.",
    "com.google.gson",
    "com.google.gson.reflect",
    "com.google.gson.stream",
    "org.slf4j",
    "org.slf4j.event",
    "org.slf4j.spi",
    "org.slf4j.helpers",
  };

  @TempDir Path dir;
  @RegisterExtension final BundleFramework framework = new BundleFramework();
  private final FakeEtcd etcd = new FakeEtcd();

  @BeforeEach
  void start() throws Exception {
    framework.start(
        dir.resolve("cache"),
        shared(SHARED),
        configAdmin(),
        declarativeServices(),
        packaged("e2d.snapshot"));
  }

  private void configure(String compression) throws Exception {
    configure(compression, Duration.ofSeconds(1));
  }

  private void configure(String compression, Duration interval) throws Exception {
    Map<String, Object> config =
        Map.of(
            "url",
            dir.resolve("store/etcd.snapshot").toUri().toString(),
            "intervalMillis",
            interval.toMillis(),
            "compression",
            compression,
            "dataDir",
            dir.resolve("data").toString(),
            "clientUrl",
            FakeEtcd.ENDPOINT);
    framework.configure("sh.crit.e2d.snapshot", config);
  }

  private static NodeService leading() {
    return nodeService(NodeStatus.RUNNING, "n1");
  }

  @SuppressWarnings("ReferenceEquality") // This implements equals.
  private static NodeService nodeService(NodeStatus state, String leader) {
    NodeStatusView status =
        new NodeStatusView(
            "n1",
            state,
            "",
            "c1",
            1,
            List.of(),
            leader,
            "3.5.30",
            1,
            false,
            "",
            FakeEtcd.ENDPOINT,
            "",
            false,
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            NodeStatusView.BackupHealth.PENDING,
            Optional.empty(),
            List.of(),
            List.of());
    return (NodeService)
        Proxy.newProxyInstance(
            NodeService.class.getClassLoader(),
            new Class<?>[] {NodeService.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "localStatus" -> status;
                  case "nodeStatus" ->
                      throw new AssertionError("backups must not wait for other members");
                  case "hashCode" -> 1;
                  case "equals" -> proxy == arguments[0];
                  default -> method.getName();
                });
  }

  @Test
  void partsComeAndGo() throws Exception {
    BundleContext context = framework.context();
    provide(context);
    configure("zstd");
    Backups backups = framework.service(Backups.class);
    Snapshots snapshots = framework.service(Snapshots.class);

    E2dException nobody = assertThrows(E2dException.class, backups::newest);
    assertTrue(nobody.getMessage().contains("no storage bundle supports 'file:"));
    Bundle storage = framework.install("e2d.storage.file");
    storage.start();
    await().atMost(PATIENCE).until(() -> answers(backups));
    assertEquals(Optional.empty(), backups.newest());

    context.registerService(NodeService.class, leading(), null);
    await().atMost(PATIENCE).until(() -> !snapshots.list().isEmpty());
    assertEquals("zstd", snapshots.list().get(0).compression());
    assertEquals(7, backups.newest().orElseThrow().revision());
    await().atMost(PATIENCE).until(() -> snapshots.state().newest() != null);
    // A first backup that takes longer than its interval is overdue until it has ended.
    await().atMost(PATIENCE).until(framework.service(WarningSource.class)::warnings, List::isEmpty);

    storage.stop();
    assertThrows(E2dException.class, backups::newest);
    await()
        .atMost(PATIENCE)
        .until(() -> snapshots.state().problem().contains("no storage bundle supports"));
    storage.start();
    await().atMost(PATIENCE).until(() -> answers(backups));
    await().atMost(PATIENCE).until(() -> snapshots.state().problem().isEmpty());
  }

  @Test
  void makesAGzipBackup() throws Exception {
    BundleContext context = framework.context();
    provide(context);
    framework.install("e2d.storage.file").start();
    configure("gzip");
    context.registerService(NodeService.class, leading(), null);
    Snapshots snapshots = framework.service(Snapshots.class);

    await().atMost(PATIENCE).until(() -> !snapshots.list().isEmpty());

    assertEquals("gzip", snapshots.list().get(0).compression());
  }

  /** With this interval, no other node than the leader's takes a backup during the test. */
  @Test
  void aNodeThatCannotReadTheClusterBacksUpIfItsMemberLeads() throws Exception {
    BundleContext context = framework.context();
    provide(context);
    framework.install("e2d.storage.file").start();
    context.registerService(NodeService.class, nodeService(NodeStatus.DEGRADED, ""), null);
    configure("gzip", Duration.ofMinutes(30));
    Snapshots snapshots = framework.service(Snapshots.class);

    await().atMost(PATIENCE).until(() -> !snapshots.list().isEmpty());
  }

  private void provide(BundleContext context) throws IOException {
    context.registerService(SnapshotCipher.class, CIPHER, null);
    context.registerService(
        new String[] {EtcdContent.class.getName(), EtcdCluster.class.getName()}, etcd, null);
    context.registerService(EtcdRestore.class, new FakeRestore(), null);
    context.registerService(EtcdChanges.class, new NoChanges(), null);
    Files.createDirectories(dir.resolve("store"));
  }

  private static boolean answers(Backups backups) {
    try {
      backups.newest();
      return true;
    } catch (E2dException e) {
      return false;
    }
  }

  private static final SnapshotCipher CIPHER =
      sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots.CIPHER;
}
