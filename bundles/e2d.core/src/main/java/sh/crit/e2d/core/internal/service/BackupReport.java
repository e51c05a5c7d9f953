package sh.crit.e2d.core.internal.service;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.core.internal.service.SharedFacts.OfNode;
import sh.crit.e2d.core.internal.service.SharedFacts.Received;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.snapshot.Snapshots;

/** Reports the backups in each store, for status and health. Thread-safe. */
public final class BackupReport {
  private final BooleanSupplier configured;
  private final Supplier<Optional<Snapshots>> snapshots;
  private final Supplier<StoreReport> newSecond;
  private final StoreReport first;

  /** The report of the second store, by its name. It outlasts a restart of the backup service. */
  private final Map<String, StoreReport> second = new ConcurrentHashMap<>();

  /** One of two stores. */
  private record Named(String name, Snapshots service, StoreReport report) {
    List<Notice> warnings() {
      return Notice.concat(service.state().codedWarnings(), report.notices());
    }
  }

  /**
   * @param snapshots the backup service; empty while no OSGi bundle provides it
   */
  public BackupReport(
      BooleanSupplier configured,
      Supplier<Optional<Snapshots>> snapshots,
      LongSupplier nanos,
      InstantSource clock) {
    this.configured = configured;
    this.snapshots = snapshots;
    this.first = new StoreReport(configured, snapshots, nanos, clock);
    this.newSecond =
        () ->
            new StoreReport(
                configured, () -> snapshots.get().flatMap(Snapshots::secondary), nanos, clock);
  }

  /** Returns both stores; empty unless there are two. */
  private List<Named> both() {
    List<Named> both = new ArrayList<>();
    snapshots
        .get()
        .filter(any -> configured.getAsBoolean())
        .map(Snapshots::byName)
        .ifPresent(all -> {
          second.keySet().retainAll(all.keySet());
          all.forEach((name, service) -> {
            StoreReport report =
                both.isEmpty() ? first : second.computeIfAbsent(name, any -> newSecond.get());
            both.add(new Named(name, service, report));
          });
        });
    return both;
  }

  private Optional<StoreReport> second() {
    return both().stream().skip(1).map(Named::report).findFirst();
  }

  /**
   * Notes the revision that the cluster had at a time.
   *
   * @param members their answers from that time; if there are none, the reading is from that time
   */
  public void saw(ClusterReading reading, List<MemberView> members, long atNanos) {
    first.saw(reading, members, atNanos);
    second().ifPresent(report -> report.saw(reading, members, atNanos));
  }

  /**
   * Takes the other nodes' facts, and makes this node look for the backups that are new to them.
   */
  void heard(Map<String, Received> facts, String leader) {
    first.heard(facts, leader);
    Map<String, Received> ofSecond = new HashMap<>();
    facts.forEach((node, its) -> {
      if (its.facts().secondary() != null) {
        ofSecond.put(node, new Received(its.facts().secondary(), its.askedNanos()));
      }
    });
    second().ifPresent(report -> report.heard(ofSecond, leader));
  }

  List<Notice> notices() {
    List<Named> both = both();
    return both.isEmpty()
        ? first.notices()
        : both.stream()
            .flatMap(store -> store.report().notices().stream().map(each -> named(store, each)))
            .toList();
  }

  private static Notice named(Named store, Notice warning) {
    return new Notice(warning.code(), store.name() + ": " + warning.message());
  }

  /** Returns the newest backup in the first store. */
  public Optional<NodeStatusView.SnapshotView> newest() {
    return first.newest();
  }

  /** Returns what this node knows by itself, for the other nodes. */
  OfNode ownFacts(NodeStatusView status) {
    List<Named> both = both();
    return both.stream()
        .map(store -> store.report().ownFacts(only(store, both, status)))
        .reduce(OfNode::with)
        .orElseGet(() -> first.ownFacts(status));
  }

  /**
   * Narrows a status to one store. A warning about backups that neither store has counts for both.
   */
  private static NodeStatusView only(Named store, List<Named> both, NodeStatusView status) {
    List<String> claimed =
        both.stream().flatMap(each -> each.warnings().stream()).map(Notice::code).toList();
    Stream<Notice> unclaimed =
        status.codedWarnings().stream().filter(each -> !claimed.contains(each.code()));
    return status.only(
        new StoreStatus(
            store.name(),
            store.report().newest(),
            status.backups(),
            Optional.empty(),
            status.companion().map(any -> store.service().recorder()),
            Stream.concat(store.warnings().stream(), unclaimed)
                .filter(Cause::concernsStore)
                .toList(),
            List.of()));
  }

  /** Adds the state of the backups, the RPO and the nodes' problems to a status. */
  public NodeStatusView addTo(NodeStatusView status) {
    List<Named> both = both();
    if (both.isEmpty()) {
      return first.addTo(status);
    }
    List<NodeStatusView> alone =
        both.stream().map(store -> store.report().addTo(only(store, both, status))).toList();
    NodeStatusView main = alone.getFirst();
    return status
        .with(main.backups(), main.rpoSeconds(), main.reports())
        .withStores(List.of(part(both.getFirst(), main), part(both.getLast(), alone.getLast())));
  }

  private static StoreStatus part(Named store, NodeStatusView alone) {
    return new StoreStatus(
        store.name(),
        alone.lastSnapshot(),
        alone.backups(),
        alone.rpoSeconds(),
        alone.companion(),
        alone.codedWarnings().stream().filter(Cause::concernsStore).toList(),
        alone.reports().stream().filter(each -> Cause.concernsStore(each.cause())).toList());
  }

  /** Returns the health check of each configured store. */
  public List<HealthChecksView.Check> health(NodeStatusView status) {
    if (!configured.getAsBoolean()) {
      return List.of();
    }
    List<HealthChecksView.Check> checks = new ArrayList<>();
    for (Named store : both()) {
      String check = checks.isEmpty() ? "backup" : "secondary-backup";
      checks.add(
          store.report().health(check, store.name() + ": ", status.only(store.name()).backups()));
    }
    return checks.isEmpty() ? List.of(first.health("backup", "", status.backups())) : checks;
  }
}
