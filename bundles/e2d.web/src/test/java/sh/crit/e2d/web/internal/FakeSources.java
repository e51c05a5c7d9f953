package sh.crit.e2d.web.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificateView;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.client.EtcdUsers;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.KeyUsage;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.keyspace.MassDeletions;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PlanView;
import sh.crit.e2d.internal.node.SpaceView;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.web.internal.monitor.Sources;

/** An e2d process with three members, one of which does not answer, and one backup. */
public final class FakeSources implements Sources, NodeService, EtcdStatistics {
  public final AtomicInteger healthAsked = new AtomicInteger();
  public final AtomicInteger statusAsked = new AtomicInteger();

  /** A test takes the permit to hold up the status. */
  final Semaphore sampling = new Semaphore(1);

  volatile List<PastOperationView> operations = List.of();
  public final FakeStore store = new FakeStore();
  final FakeUsage usage = new FakeUsage();
  public volatile List<MassDeletionView> deletions = List.of();
  volatile Optional<EtcdUsers> users = Optional.empty();
  public volatile boolean there = true;
  public volatile List<HealthProblem> healthProblems = List.of();
  public volatile Measurements measurements = Measurements.NONE;
  private volatile List<RestoreView> restores = List.of();
  public volatile List<NodeStatusView.Report> reports = List.of();
  public volatile int situation = 2;
  public volatile boolean backups = true;
  public volatile boolean healthy = true;
  volatile String reason = "as the test wants";
  public volatile NodeStatus state = NodeStatus.RUNNING;
  public volatile Optional<Gossip> gossip = Optional.empty();
  public volatile Optional<Questions> questions = Optional.empty();

  /** What stands wherever a text comes from a user or another node. */
  private final String words;

  private final String started = Instant.now().toString();

  public FakeSources() {
    this("n2");
  }

  public FakeSources(String words) {
    this.words = words;
    remember("");
  }

  /**
   * @param testRestored the time of the last restore test, and when the next backup is due
   */
  void remember(String testRestored) {
    BackupView newest =
        FakeStore.backup("b1", Instant.parse("2026-01-01T00:00:00Z"), 8, testRestored, "damaged");
    store.state =
        new Snapshots.State(
            "file:///b",
            newest,
            "",
            testRestored,
            words,
            "2025-12-31T00:00:00Z",
            "2026-01-02T00:00:00Z",
            2,
            "",
            Optional.empty(),
            Duration.ZERO,
            List.of());
  }

  @Override
  public Optional<NodeService> nodeService() {
    return there ? Optional.of(this) : Optional.empty();
  }

  @Override
  public Optional<Snapshots> snapshots() {
    return backups ? Optional.of(store) : Optional.empty();
  }

  @Override
  public Optional<EtcdCluster> cluster() {
    return Optional.empty();
  }

  @Override
  public Optional<EtcdStatistics> statistics() {
    return Optional.of(this);
  }

  @Override
  public Optional<EtcdUsers> users() {
    return users;
  }

  @Override
  public Optional<KeyUsage> usage() {
    return Optional.of(usage);
  }

  @Override
  public Optional<MassDeletions> deletions() {
    return Optional.of(() -> deletions);
  }

  @Override
  public List<ClientCertificateView> clientCertificates() {
    return List.of(
        new ClientCertificateView(
            "<b>gateway</b>", "0123456789ab", "2027-01-01T00:00:00Z", "", true, ""));
  }

  /** A deletion of the namespace shop, with one key in each revision. */
  public static MassDeletionView deletion(long before, int keys, Instant time, boolean ended) {
    return new MassDeletionView(
        MassDeletionView.NAMESPACE,
        "shop",
        keys,
        time.toString(),
        time.toString(),
        before,
        before + keys,
        ended,
        keys + " keys of the namespace «shop» were deleted",
        "e2d undelete --namespace shop --at " + before);
  }

  @Override
  public Optional<Gossip> gossip() {
    return gossip;
  }

  @Override
  public Optional<Questions> questions() {
    return questions;
  }

  @Override
  public Optional<MemberStatus> lastStatus(String endpoint) {
    return members().stream()
        .filter(member -> member.clientUrl().equals(endpoint) && member.revision() > 0)
        .findFirst()
        .map(member ->
            new MemberStatus(
                1,
                Long.parseLong(member.id()),
                1,
                2,
                20,
                member.revision(),
                4096,
                false,
                "3.5.30",
                List.of(),
                "",
                "",
                1024,
                1 << 20,
                20));
  }

  public volatile boolean servesMetrics = true;

  @Override
  public List<String> metrics(String endpoint, List<String> prefixes, Duration silence)
      throws E2dException {
    if (!servesMetrics) {
      throw new E2dException(ErrorCode.UNREACHABLE, "etcd.metrics", endpoint, "only gRPC");
    }
    return prefixes.stream()
        .flatMap(name ->
            name.endsWith("_bucket")
                ? Stream.of(name + "{le=\"0.002\"} 10", name + "{le=\"+Inf\"} 10")
                : Stream.of(name + " 7"))
        .toList();
  }

  volatile Optional<StandbyView> standby = Optional.empty();
  volatile Optional<CompanionView> companion = Optional.empty();

  @Override
  public NodeStatusView nodeStatus() {
    statusAsked.incrementAndGet();
    sampling.acquireUninterruptibly();
    sampling.release();
    return localStatus();
  }

  @Override
  public NodeStatusView localStatus() {
    return new NodeStatusView(
        "n1",
        state,
        reason,
        "c1",
        3,
        members(),
        "n1",
        "3.5.30",
        ProcessHandle.current().pid(),
        true,
        "http://127.0.0.1:2380",
        "http://127.0.0.1:2379",
        "127.0.0.1:7980",
        false,
        List.of("n1"),
        List.of(),
        Optional.empty(),
        List.of(
            new CertificateView(
                "server", "/pki/server.crt", "CN=e2d", "2030-01-01T00:00:00Z", "", "", true)),
        List.of(words),
        List.of("not answering: " + words),
        List.of(),
        standby,
        healthProblems,
        restores,
        companion,
        WarningCode.OTHER.all(List.of(words)),
        WarningCode.MEMBER_UNREACHABLE.all(List.of("not answering: " + words)),
        NodeStatusView.BackupHealth.OK,
        Optional.of(7L),
        reports,
        stores);
  }

  @Override
  public List<RestoreView> restores() {
    return restores;
  }

  private volatile List<StoreStatus> stores = List.of();

  /** Adds a second store, whose backups fail. */
  void addFailingStore() {
    FakeStore second = new FakeStore();
    second.state =
        new Snapshots.State(
            "far://c?token=secret",
            null,
            "it is full",
            "",
            "",
            "",
            "",
            1,
            "",
            Optional.of(Cause.BACKUP_FAILING),
            Duration.ZERO,
            List.of());
    store.secondary = Optional.of(second);
    stores =
        List.of(
            new StoreStatus(
                "file:///b",
                Optional.empty(),
                NodeStatusView.BackupHealth.OK,
                Optional.of(7L),
                companion,
                List.of(),
                List.of()),
            new StoreStatus(
                "far://c",
                Optional.empty(),
                NodeStatusView.BackupHealth.FAILING,
                Optional.of(70L),
                companion,
                List.of(),
                List.of()));
  }

  /** Begins a restore, from a store of which all is known. */
  void restore() {
    restores = List.of(new RestoreView("b1@9", "", Phase.APPLYING, 40, 75, 30, 10, words));
    String time = "2026-01-02T00:00:00Z";
    store.outlook =
        new BackupOutlook(
            Optional.of(
                new BackupOutlook.Restorable(
                    time, "2026-01-01T00:00:00Z", time, 2048, 42_000, time, List.of())),
            Optional.of(
                new BackupOutlook.Traffic(7, 1024, 2048, "", List.of("n1"), List.of("n3"))));
  }

  @Override
  public List<HealthProblem> healthProblems() {
    return healthProblems;
  }

  @Override
  public Measurements measurements() {
    return measurements;
  }

  void deleteNamespace(String name) {
    deletions =
        List.of(
            new MassDeletionView(
                MassDeletionView.NAMESPACE,
                name,
                1204,
                started,
                started,
                5,
                8,
                true,
                "keys of " + KeyNames.quote(name) + " were deleted",
                "e2d undelete --namespace " + name));
  }

  /** Gives n1 a slow disk, all figures, and a healing in its past. */
  void fallUnhealthy() {
    situation = 24;
    measurements =
        new Measurements(
            Measurements.Timers.DEFAULT,
            new Measurements.Disk(850, 0, ""),
            new Measurements.Cpu(20, 2, false),
            new Measurements.Ram(1 << 30, 40, 4096),
            new Measurements.Progress(7, 0, 0, true, true, 0, 0, 0),
            Measurements.Crashes.NONE,
            List.of(new Measurements.Link("http://127.0.0.3:2380", List.of(), 2, -1500)),
            new Measurements.Comparison(1, 9, List.of(List.of(1L, 3L))));
    healthProblems =
        List.of(
            new HealthProblem(
                "n1",
                HealthProblem.Cause.SLOW_DISK,
                "n1 syncs slower than " + words,
                "replace it"));
  }

  @Override
  public Optional<SpaceView> space() {
    return Optional.of(new SpaceView(2000, 1000, 4000, "2026-01-09T00:00:00Z"));
  }

  @Override
  public List<MemberView> members() {
    return List.of(
        member(1, "n1", MemberView.Role.LEADER, 9),
        member(2, words, MemberView.Role.VOTER, 0),
        member(3, "n3", MemberView.Role.VOTER, 7));
  }

  /**
   * A member at 127.0.0.ID.
   *
   * @param revision 0 for one that does not answer
   */
  public static MemberView member(int id, String name, MemberView.Role role, long revision) {
    String host = "http://127.0.0." + id;
    MemberView.Status status =
        revision > 0 ? MemberView.Status.HEALTHY : MemberView.Status.UNREACHABLE;
    return new MemberView(
        name,
        HexId.format(id),
        host + ":2380",
        host + ":2379",
        role,
        status,
        revision,
        revision > 0 ? 4096 : 0,
        Optional.empty(),
        "",
        id == 1 ? "<b>a" : "");
  }

  @Override
  public HealthChecksView healthChecks() {
    healthAsked.incrementAndGet();
    return new HealthChecksView(
        healthy,
        List.of(new HealthChecksView.Check("quorum", healthy, "it is")),
        "",
        Assessment.NONE,
        List.of());
  }

  @Override
  public List<ExplanationView> explain(int limit) {
    return IntStream.range(0, Math.min(limit, 12))
        .mapToObj(i ->
            new ExplanationView(
                17 - i, started, situation, "restart " + i, words, List.of(), "done", List.of()))
        .toList();
  }

  @Override
  public List<PastOperationView> pastOperations() {
    return Stream.concat(
            operations.stream(),
            Stream.of(new PastOperationView(started, "remove " + words, words)))
        .toList();
  }

  @Override
  public PlanView plan() {
    return new PlanView(
        16, "remove " + words, words, List.of(words), List.of(words), List.of(words));
  }

  @Override
  public DiscoveryView discover() {
    throw new UnsupportedOperationException();
  }

  @Override
  public OperationView operation(Operation operation, Consumer<String> progress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void shutdown() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Reaction reaction(String endpoint, Duration deadline) {
    return Reaction.UNKNOWN;
  }

  @Override
  public Reaction lastingReaction(String endpoint, Duration deadline) {
    return reaction(endpoint, deadline);
  }

  @Override
  public List<String> newerBackups(String backup) throws E2dException {
    return List.of();
  }
}
