package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;

/**
 * Reports etcd's alarms. While an alarm is active, etcd accepts no writes, even if all members are
 * healthy.
 */
final class Alarms {
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private final EngineParts parts;
  private final String clientUrl;

  /**
   * Creates a reader for the alarms that the local etcd reports.
   *
   * @param clientUrl the client URL of the local etcd
   */
  Alarms(EngineParts parts, String clientUrl) {
    this.parts = parts;
    this.clientUrl = clientUrl;
  }

  /**
   * Returns one notice for each active alarm. Returns none if the local etcd is stopped or does not
   * answer, because other checks report that.
   */
  List<Notice> raised() {
    if (!parts.process().state().running()
        || parts.measurements().get().progress().silentMillis() > 0) {
      return List.of();
    }
    return Inquiry.start(DEADLINE, time -> parts.cluster().status(clientUrl, time)).join().stream()
        .flatMap(status -> status.problems().stream())
        .flatMap(problem -> explain(problem).stream())
        .distinct()
        .toList();
  }

  private Optional<Notice> explain(String problem) {
    if (problem.contains("alarm:NOSPACE") && parts.process().isReadOnly()) {
      return Optional.of(
          WarningCode.ALARM_NOSPACE.of(
              "etcd's database is full (alarm NOSPACE), and this cluster is read-only:"
                  + " a standby compacts its old revisions automatically, and e2d"
                  + " defragments it and disarms the alarm; if the alarm stays, run e2d"
                  + " defrag, or else raise quota-backend-bytes in etcd.flags"));
    }
    if (problem.contains("alarm:NOSPACE")) {
      return Optional.of(
          WarningCode.ALARM_NOSPACE.of(
              "etcd's database is full (alarm NOSPACE) and accepts no writes: delete keys and"
                  + " run etcdctl compact, or raise quota-backend-bytes; then e2d defragments it"
                  + " and disarms the alarm. If the alarm stays, run e2d defrag"));
    }
    if (!EtcdStandby.fences(List.of(problem)).isEmpty()) {
      return Optional.of(
          WarningCode.FENCED.of(
              "this cluster is fenced by a failover and accepts no writes: move"
                  + " the clients to the new primary; no data is corrupt, although"
                  + " etcd reports the fence as an alarm CORRUPT"));
    }
    if (problem.contains("alarm:CORRUPT")) {
      return Optional.of(
          WarningCode.ALARM_CORRUPT.of(
              "etcd found that members differ (alarm CORRUPT) and accepts no writes: e2d replaces the"
                  + " member that differs, and disarms the alarm when the others agree. If healing is"
                  + " manual or paused, replace that member yourself and run etcdctl alarm disarm"));
    }
    return Optional.empty();
  }
}
