package sh.crit.e2d.etcd.supervisor.internal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;
import sh.crit.e2d.etcd.internal.binary.TlsFiles;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.transport.tls.TlsClient;

/** The command line of etcd, for version 3.4 and later. */
final class EtcdArguments {
  /**
   * This argument is always first and in this form, because e2d identifies a running etcd by it.
   */
  private static final String DATA_DIR = "--data-dir=";

  private EtcdArguments() {}

  /** Returns the binary with all its arguments. */
  static List<String> of(EtcdBinary binary, EtcdSettings settings, EtcdLaunch launch) {
    List<String> line = new ArrayList<>();
    line.add(binary.path().toString());
    line.add(DATA_DIR + settings.files().dataDir());
    line.add("--name=" + launch.name());
    line.add(EtcdSettings.LISTEN_CLIENT + settings.listenClientUrls());
    line.add("--advertise-client-urls=" + settings.advertiseClient());
    line.add(EtcdSettings.LISTEN_PEER + settings.listenPeer());
    line.add("--initial-advertise-peer-urls=" + settings.advertisePeer());
    line.addAll(cluster(launch));
    line.addAll(settings.server().flags(""));
    line.addAll(settings.peer().flags("peer-"));
    line.add("--strict-reconfig-check=true");
    line.addAll(ofVersion(binary.version()));
    line.addAll(compaction(settings));
    line.addAll(CatchUpEntries.flags(binary.version(), settings, launch));
    line.addAll(gateway(binary.version(), settings));
    line.add("--logger=zap");
    line.add("--log-outputs=stderr");
    line.addAll(settings.flags());
    return line;
  }

  /**
   * Returns the default compaction flag, without which etcd keeps every revision until its database
   * is full. A running etcd is not restarted for this flag.
   */
  private static List<String> compaction(EtcdSettings settings) {
    return lacksCompaction(settings.flags()) && !new KeptHistory(settings.files()).isSet()
        ? List.of("--auto-compaction-retention=1h")
        : List.of();
  }

  static boolean lacksCompaction(List<String> flags) {
    return flags.stream().noneMatch(flag -> flag.startsWith("--auto-compaction-"));
  }

  /**
   * Returns the flags for cluster membership. The initial state is also passed on a restart,
   * although etcd ignores it if it finds its write-ahead log. If that log is lost, the flag makes
   * etcd refuse to start, instead of bootstrapping a new cluster alongside the old one.
   */
  private static List<String> cluster(EtcdLaunch launch) {
    List<String> flags = new ArrayList<>();
    flags.add(
        "--initial-cluster-state="
            + (launch.mode() == EtcdLaunch.Mode.BOOTSTRAP ? "new" : "existing"));
    if (launch.mode() == EtcdLaunch.Mode.RECOVER) {
      flags.add("--force-new-cluster=true");
    }
    if (!launch.mode().continues()) {
      flags.add(
          "--initial-cluster="
              + launch.initialCluster().stream()
                  .map(initialMember -> initialMember.name() + "=" + initialMember.peerUrl())
                  .collect(Collectors.joining(",")));
      flags.add("--initial-cluster-token=" + launch.token());
    }
    return flags;
  }

  /**
   * Returns flags that depend on the version. With pre-vote, which is the default from 3.5 on, a
   * member that returns from a partition does not disturb the leader.
   *
   * <p>etcd's corruption checks stay off. The initial check asks every peer for a hash before etcd
   * serves clients. Peers that are running the same check do not answer, and each causes a timeout
   * of seven seconds that no flag shortens. After a power failure, three members took 14 s to serve
   * instead of 0.5 s, and the check proved nothing. On 3.4 and 3.5 it also checks nothing before
   * the first Raft snapshot. If the periodic checks find a mismatch, they raise an alarm that stops
   * the whole cluster until an operator disarms it.
   */
  private static List<String> ofVersion(EtcdVersion version) {
    return version.atLeast(3, 5) ? List.of() : List.of("--pre-vote=true");
  }

  /**
   * Gives etcd's JSON gateway the peer certificate if the server certificate does not allow client
   * authentication. The gateway is a client of etcd, and uses the server certificate by default.
   */
  private static List<String> gateway(EtcdVersion version, EtcdSettings settings) {
    TlsFiles peer = settings.peer();
    return version.atLeast(3, 5)
            && peer.present()
            && settings.server().present()
            && TlsClient.isForServersOnly(Path.of(settings.server().cert()))
        ? List.of("--client-cert-file=" + peer.cert(), "--client-key-file=" + peer.key())
        : List.of();
  }
}
