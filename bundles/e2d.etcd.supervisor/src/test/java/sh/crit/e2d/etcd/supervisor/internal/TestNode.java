package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ConditionTimeoutException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.ListenUrl;
import sh.crit.e2d.etcd.internal.binary.ProcessTable;
import sh.crit.e2d.etcd.internal.binary.TlsFiles;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.PeerCertificates;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.net.TestPki;

/** The node of one test: a data directory, two free ports, and its supervisors. */
final class TestNode {
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  final String name;
  final NodeFiles files;
  final String clientUrl;
  final String peerUrl;
  private final List<EtcdSupervisor> supervisors = new ArrayList<>();
  Path binary = EtcdBinaries.provided().etcd();

  /** The certificates of new supervisors; null for no TLS. */
  TestPki pki;

  /** The common names of the other nodes' peer certificates, by peer URL. */
  Map<String, String> peerNames = Map.of();

  /** A CA that is configured without certificates of the node. */
  String caCert = "";

  /** Further flags of new supervisors; none for members of a cluster of several. */
  List<String> flags = RealEtcd.ALONE;

  /** The free disk space that new supervisors see. */
  FreeSpace space = FreeSpace::ofSystem;

  TestNode(String name, Path dataDir) {
    this(name, dataDir, FreePorts.next(), FreePorts.next());
  }

  TestNode(String name, Path dataDir, int clientPort, int peerPort) {
    this.name = name;
    this.files = new NodeFiles(dataDir);
    this.clientUrl = "http://127.0.0.1:" + clientPort;
    this.peerUrl = "http://127.0.0.1:" + peerPort;
  }

  EtcdSettings settings() throws E2dException {
    boolean tls = pki != null;
    ListenUrl client = ListenUrl.parse("listenClientUrl", clientUrl);
    ListenUrl peer = ListenUrl.parse("listenPeerUrl", peerUrl);
    return new EtcdSettings(
        files,
        Optional.of(binary),
        Optional.empty(),
        tls ? client.secured() : client,
        tls ? peer.secured() : peer,
        tls ? client.secured() : client,
        tls ? peer.secured() : peer,
        files("server"),
        files("peer"),
        flags);
  }

  private TlsFiles files(String side) {
    return pki == null
        ? new TlsFiles(side, caCert, "", "")
        : new TlsFiles(
            side, pki.caCert.toString(), pki.cert(side).toString(), pki.key(side).toString());
  }

  /** Creates what a new e2d process on this node would create. */
  EtcdSupervisor supervisor() throws E2dException {
    EtcdSupervisor supervisor =
        new EtcdSupervisor(
            settings(),
            SearchPath.parse(System.getenv("PATH")),
            System::nanoTime,
            space,
            () -> {},
            new RestartFile(files, files.home(), () -> Optional.of(new byte[0])),
            () -> new PeerCertificates.CommonNames(peerNames, true));
    supervisors.add(supervisor);
    supervisor.admitClients(() -> true);
    return supervisor;
  }

  EtcdLaunch launch(EtcdLaunch.Mode mode, TestNode... others) {
    List<Ballot.InitialMember> initialMembers = new ArrayList<>();
    initialMembers.add(new Ballot.InitialMember(name, peerUrl));
    for (TestNode other : others) {
      initialMembers.add(new Ballot.InitialMember(other.name, other.peerUrl));
    }
    return new EtcdLaunch(name, mode, initialMembers, "token", false, "");
  }

  /** Starts a cluster of one and waits until it serves. */
  EtcdSupervisor serving() throws E2dException {
    EtcdSupervisor supervisor = supervisor();
    supervisor.start(launch(EtcdLaunch.Mode.BOOTSTRAP));
    awaitServing();
    return supervisor;
  }

  void awaitServing() {
    try {
      await()
          .atMost(TIMEOUT)
          .until(() ->
              log().contains("ready to serve client requests")
                  || log().contains("serving client traffic "));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(name + " does not serve; " + ending(), e);
    }
  }

  /** Returns the state of the newest supervisor, and etcd's log. */
  private String ending() {
    try {
      return supervisors.get(supervisors.size() - 1).state() + "\n" + log();
    } catch (IOException e) {
      return e.toString();
    }
  }

  String log() throws IOException {
    Path file = files.logs().resolve("etcd.log");
    return Files.exists(file) ? Files.readString(file) : "";
  }

  /** Runs etcdctl against this node and returns what it prints. */
  String etcdctl(String... arguments) throws Exception {
    return etcdctlAt(clientUrl, arguments);
  }

  /** Runs etcdctl against a client URL and returns what it prints. */
  static String etcdctlAt(String endpoint, String... arguments) throws Exception {
    List<String> line = new ArrayList<>();
    line.add(EtcdBinaries.provided().directory().resolve("etcdctl").toString());
    line.addAll(List.of("--endpoints=" + endpoint, "--dial-timeout=30s", "--command-timeout=30s"));
    line.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().keySet().removeIf(key -> key.startsWith("ETCD"));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new AssertionError(output);
    }
    return output;
  }

  static EtcdExit awaitExit(EtcdSupervisor supervisor) {
    await().atMost(TIMEOUT).until(() -> !supervisor.state().running());
    return supervisor.state().lastExit().orElseThrow();
  }

  /** Leaves no process behind, whatever the test did. */
  void close() {
    for (EtcdSupervisor supervisor : supervisors) {
      supervisor.close();
    }
    for (ProcessHandle handle : ProcessTable.etcdOn(files.dataDir())) {
      handle.destroyForcibly();
      await().atMost(TIMEOUT).until(() -> !ProcessInfo.isAlive(handle));
    }
  }
}
