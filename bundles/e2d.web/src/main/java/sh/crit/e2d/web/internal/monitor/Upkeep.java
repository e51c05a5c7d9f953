package sh.crit.e2d.web.internal.monitor;

import static sh.crit.e2d.web.internal.monitor.Headline.DEGRADED;
import static sh.crit.e2d.web.internal.monitor.Headline.names;
import static sh.crit.e2d.web.internal.monitor.Headline.sentence;
import static sh.crit.e2d.web.internal.monitor.Headline.verb;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificates;
import sh.crit.e2d.internal.keyspace.KeyUsage;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.snapshot.BackupProblems;

/**
 * Finds problems of a serving cluster that an operator must fix, such as with space, backups and
 * certificates.
 */
final class Upkeep {
  /** The fraction of the quota at which a database counts as nearly full, as in the core bundle. */
  private static final double NEARLY_FULL = 0.8;

  private final ClusterState cluster;
  private final NodeStatusView status;

  Upkeep(ClusterState cluster) {
    this.cluster = cluster;
    this.status = cluster.status();
  }

  /**
   * Returns the most serious problem. Late backups and client certificates are left out, because
   * they have their own alerts.
   */
  Optional<Headline> gravest() {
    return space()
        .or(this::wrongData)
        .or(this::twoHistories)
        .or(this::backupFailure)
        .or(this::disk)
        .or(this::certificates)
        .or(this::paused);
  }

  private Optional<Headline> space() {
    return cluster
        .about(node ->
            node.answers()
                && node.etcd().quota() > 0
                && node.etcd().inUse() >= NEARLY_FULL * node.etcd().quota())
        .map(nodes ->
            Headline.of(
                    DEGRADED,
                    "space",
                    List.of(),
                    "the database of " + names(nodes) + " is nearly full")
                .helpedBy(
                    "At its quota etcd rejects writes: delete keys, or raise quota-backend-bytes."
                        + filling(),
                    "e2d status",
                    nodes));
  }

  /**
   * Returns this node's warning about which keys fill the database; empty if there is none. All
   * members have the same keys, so it applies to the others too.
   */
  String filling() {
    return status.warnings().stream()
        .filter(line -> line.startsWith(KeyUsage.WARNING))
        .findFirst()
        .map(line -> " " + sentence(line))
        .orElse("");
  }

  private Optional<Headline> wrongData() {
    return cluster
        .about(node -> node.report().backupFailure().contains(BackupProblems.WRONG_DATA))
        .map(nodes ->
            Headline.of(
                    DEGRADED,
                    "data-differs-in-backup",
                    List.of(),
                    nodes.get(0).report().backupFailure())
                .helpedBy("The list shows which backups are marked.", "e2d snapshot list", nodes));
  }

  private Optional<Headline> twoHistories() {
    return cluster
        .about(node -> node.report().backupFailure().startsWith(BackupProblems.OWNERSHIP))
        .map(nodes ->
            Headline.of(DEGRADED, "two-histories", List.of(), nodes.get(0).report().backupFailure())
                .helpedBy(
                    "Decide which one is right. The list shows the backups of both.",
                    "e2d snapshot list",
                    nodes));
  }

  private Optional<Headline> disk() {
    return cluster
        .about(node -> !node.report().disk().isEmpty())
        .map(nodes ->
            Headline.of(
                    DEGRADED,
                    "disk-filling",
                    List.of(),
                    "the disk of "
                        + (cluster.isCompanion() ? status.node() : names(nodes))
                        + " is filling up")
                .helpedBy(sentence(nodes.get(0).report().disk()), "e2d status", nodes));
  }

  private Optional<Headline> backupFailure() {
    return cluster
        .about(node -> !node.report().backupFailure().isEmpty())
        .map(nodes ->
            Headline.of(
                    DEGRADED,
                    "backup-failing",
                    List.of(),
                    "backups are failing: " + nodes.get(0).report().backupFailure())
                .helpedBy(
                    "Fix the backup store. e2d retries automatically.",
                    "e2d snapshot status",
                    nodes));
  }

  Optional<Headline> lateBackup() {
    return cluster
        .about(node -> !node.report().backupLate().isEmpty())
        .map(nodes ->
            Headline.of(DEGRADED, "backup-late", List.of(), nodes.get(0).report().backupLate())
                .helpedBy(
                    "Take a backup. If that fails, the command shows why.", "e2d snapshot", nodes));
  }

  private Optional<Headline> certificates() {
    return cluster
        .about(node -> problem(node).isPresent())
        .map(nodes ->
            Headline.of(
                    DEGRADED,
                    "certificate",
                    nodes,
                    "a certificate of " + names(nodes) + " needs attention")
                .helpedBy(sentence(problem(nodes.get(0)).orElseThrow()), "e2d status", nodes));
  }

  /**
   * Returns a headline about the client certificates that need renewal. Its cause changes when
   * another certificate becomes due or expires, so that a new alert is sent.
   */
  Optional<Headline> clientCertificates() {
    List<String> all =
        status.warnings().stream()
            .filter(line -> line.startsWith(ClientCertificates.WARNING))
            .toList();
    if (all.isEmpty()) {
      return Optional.empty();
    }
    String first = all.get(0).replaceFirst(";[^;]*$", "");
    return Optional.of(
        Headline.of(
                DEGRADED,
                "client-certificate " + Integer.toHexString(all.hashCode()),
                List.of(),
                all.size() == 1 ? first : all.size() + " certificates need renewal; " + first)
            .helpedBy(
                "Renew it with e2d certs renew. If nobody uses it, run e2d certs forget.",
                "e2d certs list",
                List.of()));
  }

  private static Optional<String> problem(NodeCard node) {
    return node.report().certificates().stream()
        .map(CertificateView::problem)
        .filter(problem -> !problem.isEmpty())
        .findFirst();
  }

  private Optional<Headline> paused() {
    return cluster
        .about(node -> node.paused() && node.isVoter())
        .map(nodes ->
            Headline.of(
                    DEGRADED,
                    "paused",
                    nodes,
                    names(nodes) + verb(nodes, " is", " are") + " paused")
                .helpedBy("A paused node repairs nothing.", "e2d resume", nodes));
  }
}
