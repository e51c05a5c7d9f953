package sh.crit.e2d.shell.internal;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PlanView;
import sh.crit.e2d.internal.node.PluginView;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/** Sample answers of an appliance. */
public final class SampleViews {
  public static final MemberView LEADER =
      new MemberView(
          "alpha",
          "8e9e05c52164694d",
          "https://10.0.0.1:2380",
          "https://10.0.0.1:2379",
          MemberView.Role.LEADER,
          MemberView.Status.HEALTHY,
          4711,
          20_480,
          Optional.of(Stance.ACTIVE),
          "",
          "");
  public static final MemberView UNSTARTED =
      new MemberView(
          "",
          "91bc3c398fb3c146",
          "https://10.0.0.2:2380",
          "",
          MemberView.Role.LEARNER,
          MemberView.Status.UNSTARTED,
          0,
          0,
          Optional.of(Stance.PAUSED),
          "",
          "");

  public static final HealthProblem SLOW =
      new HealthProblem(
          "alpha", HealthProblem.Cause.SLOW_DISK, "the disk of alpha is slow", "replace it");

  private SampleViews() {}

  public static NodeStatusView running() {
    return running(new NodeStatusView.SnapshotView(4700, "2026-01-02T03:04:05Z", true, 0));
  }

  public static NodeStatusView running(NodeStatusView.SnapshotView backup) {
    return running(backup, "backups are not encrypted");
  }

  public static NodeStatusView running(NodeStatusView.SnapshotView backup, String warning) {
    return new NodeStatusView(
        "alpha",
        NodeStatus.RUNNING,
        "voting member of a cluster with quorum",
        "cdf818194e3a8c32",
        3,
        List.of(LEADER, UNSTARTED),
        "alpha",
        "3.5.30",
        4242,
        true,
        "https://10.0.0.1:2380",
        "https://10.0.0.1:2379",
        "10.0.0.1:7980",
        true,
        List.of("alpha", "beta"),
        List.of("beta"),
        Optional.of(backup),
        List.of(
            new CertificateView(
                "server",
                "/pki/server.crt",
                "O=e2d,CN=e2d-server",
                "2026-03-02T03:04:05Z",
                "2026-02-01T03:04:05Z",
                "",
                true)),
        List.of(),
        List.of(warning),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        WarningCode.OTHER.all(List.of(warning)),
        NodeStatusView.BackupHealth.OK,
        Optional.empty(),
        List.of(),
        List.of());
  }

  public static NodeStatusView waiting() {
    return new NodeStatusView(
        "alpha",
        NodeStatus.WAITING,
        "no quorum",
        "",
        3,
        List.of(),
        "",
        "3.5.30",
        0,
        false,
        "https://10.0.0.1:2380",
        "https://10.0.0.1:2379",
        "10.0.0.1:7980",
        false,
        List.of("alpha"),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of("2 more nodes with the cluster token of this one"),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        WarningCode.OTHER.all(List.of("2 more nodes with the cluster token of this one")),
        List.of(),
        NodeStatusView.BackupHealth.PENDING,
        Optional.empty(),
        List.of(),
        List.of());
  }

  /** The result of discovery, or a problem instead. */
  public static DiscoveryView discovery(String problem) {
    boolean answered = problem.isEmpty();
    return new DiscoveryView(
        "aws/tags",
        List.of("Name=etcd"),
        answered ? List.of("10.0.0.1:7980", "10.0.0.2:7980") : List.of(),
        answered ? List.of("instance i-0a (etcd): its state is stopping") : List.of(),
        problem,
        42);
  }

  /** An active plugin, a bundle of the appliance, and a plugin in each other state. */
  public static List<PluginView> plugins() {
    return List.of(
        new PluginView(
            "e2d.storage.s3",
            "0.2.0",
            "s3.jar",
            List.of("storage s3"),
            PluginView.State.ACTIVE,
            "0.1.0",
            "2026-01-02T03:04:05Z",
            ""),
        new PluginView(
            "half.jar",
            "",
            "half.jar",
            List.of(),
            PluginView.State.INCOMPLETE,
            "",
            "2026-01-02T03:04:06Z",
            "is not whole: its end is missing; waiting for the rest"),
        new PluginView(
            "org.user",
            "1.0.0",
            "user.jar",
            List.of("discovery cloud/tags", "storage cloud"),
            PluginView.State.WAITING,
            "",
            "2026-01-02T03:04:07Z",
            "lacks Import-Package org.cloud, which no bundle here provides"),
        new PluginView(
            "page.jar",
            "",
            "page.jar",
            List.of(),
            PluginView.State.REFUSED,
            "",
            "2026-01-02T03:04:08Z",
            "is not a jar"),
        new PluginView(
            "e2d.discovery.dns",
            "0.1.0",
            "",
            List.of("discovery dns/a"),
            PluginView.State.ACTIVE,
            "",
            "",
            "runs and offers nothing"));
  }

  public static PlanView plan() {
    return new PlanView(
        14,
        "",
        "1 of 3 nodes present",
        List.of("2 more nodes"),
        List.of("found a cluster: a backup exists"),
        List.of("gossip: 1 node, 2s old"));
  }

  public static ExplanationView decision(long round, String outcome) {
    return new ExplanationView(
        round,
        "2026-01-02T03:04:05Z",
        5,
        "join as learner",
        "a cluster with quorum runs",
        List.of(),
        outcome,
        List.of("etcd alpha: quorum, 1s old"));
  }

  public static OperationView planned(String operation) {
    return new OperationView(
        operation,
        false,
        "001e05",
        List.of("beta is no member any more", "2 voters are left, and 2 make a quorum"));
  }

  public static OperationView done(String operation) {
    return new OperationView(operation, true, "", List.of("beta is no member any more"));
  }

  public static Snapshots.TestRestore testRestored() {
    return new Snapshots.TestRestore(
        FakeSnapshots.SEALED,
        4716,
        12,
        "1f2e3d4c",
        true,
        12_345,
        List.of(),
        "s3://bucket/etcd",
        "alpha",
        "2026-01-02T03:04:55Z");
  }

  public static HealthChecksView health(boolean healthy) {
    return new HealthChecksView(
        healthy,
        List.of(
            new HealthChecksView.Check("etcd", true, "answers in 3 ms"),
            new HealthChecksView.Check("quorum", healthy, healthy ? "3 of 3" : "1 of 3")),
        "",
        new Assessment(healthy ? "Healthy" : "Unavailable", "", "", "", "", "", ""),
        List.of());
  }
}
