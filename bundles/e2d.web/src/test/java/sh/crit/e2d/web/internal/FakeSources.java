package sh.crit.e2d.web.internal;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import sh.crit.e2d.api.model.NodeStatus;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.BackupView;
import sh.crit.e2d.api.service.CertificateView;
import sh.crit.e2d.api.service.DiscoveryView;
import sh.crit.e2d.api.service.ExplanationView;
import sh.crit.e2d.api.service.HealthView;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.api.service.Order;
import sh.crit.e2d.api.service.OrderView;
import sh.crit.e2d.api.service.PlanView;
import sh.crit.e2d.api.service.Snapshots;
import sh.crit.e2d.api.service.SpaceView;
import sh.crit.e2d.api.service.StatusView;

/** An appliance with two members, one of which does not answer, and one backup. */
final class FakeSources implements Sources, Appliance {
  final AtomicInteger healthAsked = new AtomicInteger();
  volatile boolean there = true;
  volatile boolean backups = true;
  volatile boolean healthy = true;
  volatile NodeStatus state = NodeStatus.RUNNING;

  /** The time of the last restore test, and when the next backup is due. */
  volatile String drilled = "";

  @Override
  public Optional<Appliance> appliance() {
    return there ? Optional.of(this) : Optional.empty();
  }

  @Override
  public Optional<Snapshots> snapshots() {
    return backups ? Optional.of(new FakeSnapshots()) : Optional.empty();
  }

  @Override
  public StatusView status() {
    return new StatusView(
        "n1",
        state,
        "as the test wants",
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
        List.of("n2"),
        List.of("gossip is not secured"));
  }

  @Override
  public Optional<SpaceView> space() {
    return Optional.of(new SpaceView(2000, 1000, 4000, "2026-01-09T00:00:00Z"));
  }

  @Override
  public List<MemberView> members() {
    return List.of(
        new MemberView(
            "n1",
            "1",
            "http://127.0.0.1:2380",
            "",
            MemberView.Role.LEADER,
            MemberView.Status.HEALTHY,
            9,
            4096,
            Optional.empty()),
        new MemberView(
            "n2",
            "2",
            "http://127.0.0.2:2380",
            "",
            MemberView.Role.VOTER,
            MemberView.Status.UNREACHABLE,
            0,
            0,
            Optional.empty()));
  }

  @Override
  public HealthView health() {
    healthAsked.incrementAndGet();
    return new HealthView(healthy, List.of(new HealthView.Check("quorum", healthy, "it is")));
  }

  @Override
  public List<ExplanationView> explain(int limit) {
    return List.of(
        new ExplanationView(
            17, "2026-01-01T00:00:00Z", 2, "restart", "", List.of(), "done", List.of()));
  }

  @Override
  public DiscoveryView discover() {
    throw new UnsupportedOperationException();
  }

  @Override
  public PlanView plan() {
    throw new UnsupportedOperationException();
  }

  @Override
  public OrderView order(Order order, Consumer<String> progress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void shutdown() {
    throw new UnsupportedOperationException();
  }

  private final class FakeSnapshots implements Snapshots {
    @Override
    public State state() {
      BackupView newest =
          new BackupView(
              "b1",
              "file:///b",
              "2026-01-01T00:00:00Z",
              8,
              4096,
              1024,
              "",
              "gzip",
              "none",
              "",
              "c1",
              "3.5.30",
              "",
              drilled,
              "damaged");
      return new State(
          "file:///b", newest, "", drilled, "", "2025-12-31T00:00:00Z", "2026-01-02T00:00:00Z", 2);
    }

    @Override
    public List<BackupView> list() {
      throw new UnsupportedOperationException();
    }

    @Override
    public BackupView make(boolean replaceNewer, Consumer<String> progress) {
      throw new UnsupportedOperationException();
    }

    @Override
    public BackupView safeguard(Consumer<String> progress) {
      throw new UnsupportedOperationException();
    }

    @Override
    public BackupView verify(String id, Consumer<String> progress) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Drill drill(String id, Consumer<String> progress) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<BackupView> prune(boolean dryRun) {
      throw new UnsupportedOperationException();
    }

    @Override
    public BackupView copy(String id, String url, Consumer<String> progress) {
      throw new UnsupportedOperationException();
    }

    @Override
    public BackupView unpack(String id, Instant at, Path to, Consumer<String> progress) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Target find(String id, Instant at) {
      throw new UnsupportedOperationException();
    }
  }
}
