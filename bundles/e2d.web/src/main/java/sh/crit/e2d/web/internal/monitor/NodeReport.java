package sh.crit.e2d.web.internal.monitor;

import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.web.internal.alert.SentAlert;
import sh.crit.e2d.web.internal.history.ClientLoad;
import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * What a node tells the pages of the others, from its memory. Later versions may only add fields,
 * and any may be missing.
 *
 * @param cause that of its sentence on top
 * @param since when that began, in milliseconds since 1970
 * @param certificates its own
 * @param backupFailure why its last backup failed; empty if it did not
 * @param backupLate how far the newest verified backup is behind; empty unless it is late
 * @param backupProven whether the store has shown that it is not, or none is promised
 * @param alerting whether it has receivers for alerts
 * @param alerts the last ones that any node has sent
 * @param reach up to where it has stored the changes after the newest backup; empty if it stores
 *     none
 * @param restores those that it works on
 * @param disk its warning that the disk is filling up; empty if there is space
 */
record NodeReport(
    String cause,
    long since,
    Latency latency,
    ClientLoad load,
    List<CertificateView> certificates,
    String backupFailure,
    String backupLate,
    boolean backupProven,
    boolean alerting,
    List<SentAlert> alerts,
    String reach,
    List<Restoring> restores,
    String disk) {
  /** Of a node that has not answered, or whose version has no page. */
  static final NodeReport NONE =
      new NodeReport("", 0, null, null, null, "", "", false, false, null, "", null, "");

  private static final int MAX_LIST = 8;

  NodeReport {
    cause = TimelineEvent.cut(cause);
    latency = latency == null ? Latency.UNKNOWN : latency;
    load = load == null ? ClientLoad.UNKNOWN : load;
    certificates = bounded(certificates).stream().map(NodeReport::whole).toList();
    backupFailure = TimelineEvent.cut(backupFailure);
    backupLate = TimelineEvent.cut(backupLate);
    alerts = bounded(alerts);
    reach = TimelineEvent.cut(reach);
    restores = bounded(restores);
    disk = TimelineEvent.cut(disk);
  }

  /**
   * What the page shows of a restore.
   *
   * @param aside whether it only makes a directory beside the cluster
   */
  record Restoring(int percent, String summary, boolean aside) {
    Restoring {
      summary = TimelineEvent.cut(summary);
    }

    static Restoring of(RestoreView view) {
      return new Restoring(view.percent(), view.summary(), !view.to().isEmpty());
    }
  }

  /** The same with one text in the place of each problem. */
  NodeReport with(String text) {
    UnaryOperator<String> instead = problem -> problem.isEmpty() ? "" : text;
    return new NodeReport(
        "",
        0,
        latency,
        load,
        certificates.stream()
            .map(each ->
                new CertificateView(
                    "", "", "", "", "", instead.apply(each.problem()), each.usable()))
            .toList(),
        instead.apply(backupFailure),
        backupLate.isEmpty() ? "" : "the backups are late; " + text,
        backupProven,
        alerting,
        List.of(),
        "",
        List.of(),
        instead.apply(disk));
  }

  static <T> List<T> bounded(List<T> items) {
    return items == null
        ? List.of()
        : items.stream().filter(Objects::nonNull).limit(MAX_LIST).toList();
  }

  /** Without its file and subject, which the page does not show. */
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
