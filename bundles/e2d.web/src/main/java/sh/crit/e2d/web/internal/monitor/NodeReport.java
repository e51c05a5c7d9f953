package sh.crit.e2d.web.internal.monitor;

import java.util.List;
import java.util.Objects;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.web.internal.alert.SentAlert;
import sh.crit.e2d.web.internal.history.ClientLoad;
import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * The report that a node sends to the other nodes for their status pages. Later e2d versions may
 * only add fields, and any field may be missing.
 *
 * @param cause the cause of the headline on the node's own page
 * @param since when that cause began, in milliseconds since 1970
 * @param certificates the node's own certificates
 * @param alerting whether the node has receivers for alerts
 * @param alerts the last alerts that any node has sent
 * @param reach how far the node's incremental backups reach; empty if it stores none
 * @param restores the restores that are running on the node
 */
record NodeReport(
    String cause,
    long since,
    Latency latency,
    ClientLoad load,
    List<CertificateView> certificates,
    boolean alerting,
    List<SentAlert> alerts,
    String reach,
    List<Restoring> restores) {
  /** The report of a node that has not answered, or whose e2d version has no status page. */
  static final NodeReport NONE = new NodeReport("", 0, null, null, null, false, null, "", null);

  private static final int MAX_LIST = 8;

  NodeReport {
    cause = TimelineEvent.cut(cause);
    latency = latency == null ? Latency.UNKNOWN : latency;
    load = load == null ? ClientLoad.UNKNOWN : load;
    certificates = bounded(certificates).stream().map(NodeReport::whole).toList();

    alerts = bounded(alerts);
    reach = TimelineEvent.cut(reach);
    restores = bounded(restores);
  }

  /**
   * What the page shows of a restore.
   *
   * @param aside whether it only restores into a separate directory, and leaves the cluster alone
   */
  record Restoring(int percent, String summary, boolean aside) {
    Restoring {
      summary = TimelineEvent.cut(summary);
    }

    static Restoring of(RestoreView view) {
      return new Restoring(view.percent(), view.summary(), !view.to().isEmpty());
    }
  }

  static <T> List<T> bounded(List<T> items) {
    return items == null
        ? List.of()
        : items.stream().filter(Objects::nonNull).limit(MAX_LIST).toList();
  }

  /**
   * Returns a copy with sanitized texts, and without the certificate's file and subject, which the
   * page does not show.
   */
  private static CertificateView whole(CertificateView view) {
    return new CertificateView(
        TimelineEvent.cut(view.use()),
        "",
        "",
        TimelineEvent.cut(view.notAfter()),
        TimelineEvent.cut(view.renewal()),
        TimelineEvent.cut(view.problem()),
        view.usable());
  }
}
