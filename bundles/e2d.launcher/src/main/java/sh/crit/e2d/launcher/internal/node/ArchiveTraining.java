package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.crypto.CertificateFiles.KeyType;
import sh.crit.e2d.internal.crypto.CertificateFiles.Request;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.etcd.process.RestartRecord;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.certs.CryptoLibrary;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.ownership.record.OwnerBookmark;
import sh.crit.e2d.spi.storage.ObjectLink;

/**
 * A training run that shows the JVM which classes to put into its shared class archive. It
 * bootstraps a single-node cluster on the loopback address, kills etcd so that it is restarted as
 * after a power cycle, and stops gracefully. The node uses TLS, a backup store and discovery,
 * because each loads many classes. Leaves no files behind.
 *
 * <p>Starts no plugins, because the installer runs this as root and plugins are third-party code.
 */
public final class ArchiveTraining {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveTraining.class);

  /**
   * A start that takes this long has failed. Without class archives, a busy machine needs a minute.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final Duration FOR_ETCD = Duration.ofSeconds(10);
  private static final long BETWEEN_LOOKS_MILLIS = 100;
  private static final HostPort NOBODY = new HostPort("127.0.0.1", 1);

  private final InstallLayout layout;
  private final String version;

  /**
   * Starts nothing yet.
   *
   * @param layout the installation of e2d
   * @param version the version of e2d
   */
  public ArchiveTraining(InstallLayout layout, String version) {
    this.layout = layout;
    this.version = version;
  }

  /**
   * Runs a node from its bootstrap until it has stopped.
   *
   * @throws E2dException if the node does not serve, or does not stop
   */
  public void run(ConfigurationChecker checker) throws E2dException, InterruptedException {
    try {
      Path directory = Files.createTempDirectory("e2d-training");
      prepare(directory);
      ConfigurationChoice choice =
          ConfigurationChoice.ofFile(
              Files.writeString(directory.resolve("e2d.yaml"), configuration(directory)));
      ConfigurationChecker.Checked node = checker.check(choice);
      node.preflight();
      Thread trainer = new Thread(() -> train(node.files()), "training");
      trainer.start();
      Path plugins = Files.createDirectory(directory.resolve("plugins"));
      InstallLayout withoutPlugins = new InstallLayout(layout.home(), plugins);
      // Keeps the node's state between starts in the temporary directory, so that it is deleted
      // with that directory.
      new NodeRun(withoutPlugins, version, List.of(directory.resolve("memory")), List.of())
          .run(node, choice);
      trainer.join();
      startAgain(
          choice, node.files(), new NamedPeers(withoutPlugins, version, node.configuration()));
      FileTree.delete(directory);
    } catch (IOException e) {
      throw failed("cannot use the temporary directory: " + e.getMessage(), e);
    }
  }

  private void prepare(Path directory) throws IOException, E2dException {
    Files.createDirectory(directory.resolve("store"));
    Files.writeString(directory.resolve("peers"), NOBODY.host() + "\n");
    Duration life = Duration.ofDays(365);
    try (CryptoLibrary library = CryptoLibrary.open(layout)) {
      library
          .certificates()
          .init(
              new Request(
                  directory.resolve("pki"),
                  KeyType.ECDSA,
                  Set.of(NOBODY.host()),
                  life.multipliedBy(10),
                  life));
    }
  }

  /**
   * Starts etcd the way e2d does after a power failure, before the OSGi framework, and stops it.
   */
  private void startAgain(ConfigurationChoice choice, NodeFiles files, NamedPeers peers)
      throws IOException, E2dException, InterruptedException {
    RestartRecord record = RestartRecord.parse(Files.readString(files.etcdRestart())).orElseThrow();
    bookmark(files, record);
    CommandParser.parse(layout.commands(), List.of("run", "-c", choice.label()));
    DataLocation.of(peers.configuration(), choice, layout, System.getenv()).awaited();
    new EtcdFirst(layout.home(), choice, System.getenv(), peers.configuration().network(), 1)
        .start(files, peers::areOnly);
    MemberListCheck question =
        new MemberListCheck(record, new RestartPermit.Other(0, record.permit().peerUrl(), NOBODY));
    LOG.info("Asked for its members, etcd is {}", MemberListCheck.askAll(List.of(question)));
    if (!new OrphanedEtcd(files).stop(FOR_ETCD)) {
      throw failed("etcd was not started first", null);
    }
  }

  /**
   * Writes a fake bookmark, which is the node's copy of the record of which cluster owns the backup
   * store. The node would write the real bookmark only much later. The fake links to a local file
   * that does not change.
   */
  private static void bookmark(NodeFiles files, RestartRecord record) throws IOException {
    Path unchanged = files.etcdRestart();
    Files.writeString(
        files.ownerBookmark(),
        new OwnerBookmark(
                HexId.format(record.permit().clusterId()),
                new ObjectLink(unchanged.toUri(), Optional.empty()),
                OwnerBookmark.encode(Files.readAllBytes(unchanged)),
                true)
            .text());
  }

  private static String configuration(Path directory) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      sockets.add(socket);
      ports.add(socket.getLocalPort());
    }
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return """
    apiVersion: e2d.crit.sh/v1beta1
    kind: Configuration
    dataDir: %1$s/data
    host: 127.0.0.1
    listen: {client: "127.0.0.1:%2$d", peer: "127.0.0.1:%3$d", gossip: "127.0.0.1:%4$d"}
    cluster: {size: 1}
    discovery: {type: file, matches: {path: "%1$s/peers"}}
    tls: {caCert: "%1$s/pki/ca.crt", caKey: "%1$s/pki/ca.key"}
    snapshot: {file: "%5$s"}
    """
        .formatted(
            directory,
            ports.get(0),
            ports.get(1),
            ports.get(2),
            directory.resolve("store/etcd.snapshot").toUri());
  }

  /**
   * Waits for etcd, kills it, waits for its restart, and shuts the node down. Runs in its own
   * thread, concurrently with the node. Halts the process after a failure.
   */
  private static void train(NodeFiles files) {
    ControlClient client = new ControlClient(files);
    try {
      long bootstrapped = awaitServing(client, 0);
      ProcessHandle.of(bootstrapped).ifPresent(ProcessHandle::destroyForcibly);
      awaitServing(client, bootstrapped);
      awaitPermit(files);
      client.shutdown();
    } catch (E2dException | InterruptedException | RuntimeException e) {
      LOG.error("The start for the class archive failed", e);
      end(files);
    }
  }

  private static void end(NodeFiles files) {
    try {
      new OrphanedEtcd(files).stop(FOR_ETCD);
    } catch (E2dException | InterruptedException e) {
      LOG.error("The etcd of the start for the class archive may still run", e);
    }
    LaunchLogging.halt(ErrorCode.FAILED.exitCode());
  }

  /** Waits until an etcd other than the previous one serves, and returns its process ID. */
  private static long awaitServing(ControlClient client, long gone)
      throws E2dException, InterruptedException {
    long begin = System.nanoTime();
    String last = "it does not answer";
    while (System.nanoTime() - begin < TIMEOUT.toNanos()) {
      Optional<Readiness> now = Readiness.ask(client);
      long etcd = now.filter(Readiness::serves).map(Readiness::etcdPid).orElse(0L);
      if (etcd != 0 && etcd != gone) {
        return etcd;
      }
      last = now.map(Readiness::line).orElse(last);
      Thread.sleep(BETWEEN_LOOKS_MILLIS);
    }
    throw failed("after " + TIMEOUT.toSeconds() + " s the node is still " + last, null);
  }

  private static void awaitPermit(NodeFiles files) throws E2dException, InterruptedException {
    long begin = System.nanoTime();
    while (!Files.exists(files.etcdRestart())) {
      if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
        throw failed("the node does not permit that etcd starts first", null);
      }
      Thread.sleep(BETWEEN_LOOKS_MILLIS);
    }
  }

  private static E2dException failed(String message, Throwable cause) {
    return new E2dException(ErrorCode.FAILED, "launcher.train", "training", message, cause);
  }
}
