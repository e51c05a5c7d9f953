package sh.crit.e2d.snapshot.internal.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.node.HomeMachine;
import sh.crit.e2d.ownership.node.MemberStates;
import sh.crit.e2d.ownership.node.NodeEvent;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.ownership.start.StartVerdict;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.snapshot.internal.testing.FakeRestore;

/** The real backup code of one node, and the turns that core takes for it. */
final class SiteNode {
  private final Site site;
  private final int id;
  private final SharedStore store;
  private final List<EventClock.Threads> threads = new ArrayList<>();
  private int disks;

  BackupNode backups;
  Ownership.Verdict verdict;

  SiteNode(Site site, int id, SharedStore store) {
    this.site = site;
    this.id = id;
    this.store = store;
  }

  void wipe() {
    disks++;
  }

  void kill() {
    threads.forEach(EventClock.Threads::kill);
    threads.clear();
    verdict = null;
  }

  void restart() {
    kill();
    SiteEtcd etcd = new SiteEtcd(site, store.clock, id);
    NodeParts parts =
        new NodeParts(
            store.seenFrom(site),
            etcd,
            etcd,
            new FakeRestore(),
            etcd,
            SampleSnapshots.CIPHER,
            () -> site.serves && site.leader == id,
            () -> "n" + id,
            () -> FakeEtcd.ENDPOINT,
            store,
            true);
    backups =
        new BackupNode(settings(), parts, 1, newThreads(), new Random(store.random.nextLong()));
    backups.start();
    backups.catchUp();
    if (!site.companions) {
      Timing core = newThreads();
      core.after(Duration.ofMillis(store.random.nextInt(10_000)), () -> turn(core));
    }
  }

  private Timing newThreads() {
    threads.add(store.clock.new Threads());
    return threads.get(threads.size() - 1);
  }

  private BackupSettings settings() {
    NodeFiles files = new NodeFiles(store.dir.resolve(site.name + "-" + id + "-" + disks));
    return new BackupSettings(
        store.url(),
        Duration.ofMinutes(site.records ? 5 : 1),
        SharedStore.FORMAT,
        SampleSnapshots.keys(Optional.empty()),
        files,
        FakeEtcd.ENDPOINT,
        Duration.ZERO,
        site.retention,
        Duration.ofSeconds(site.records ? 10 : 0),
        site.records,
        Duration.ZERO,
        site.companions,
        files.database(),
        Optional.empty(),
        FileSettings.OFF,
        InheritedEncryption.DECIDED,
        StoreSlot.only());
  }

  private void turn(Timing core) {
    try {
      verdict = backups.ownership().turn(participant()).verdict();
    } catch (E2dException e) {
      verdict = null;
    }
    core.after(
        verdict == Ownership.Verdict.ASKING
            ? StoreOwnership.ASKING_INTERVAL
            : StoreOwnership.INTERVAL,
        () -> turn(core));
  }

  private Participant participant() {
    boolean empty = site.data == null;
    ClusterInstance instance =
        empty
            ? ClusterInstance.of(0, 0, "n" + id)
            : ClusterInstance.of(site.data.base().clusterId(), site.data.term(), "n" + id);
    Participant.Place place =
        new Participant.Place(
            address(),
            fingerprint(),
            byAddress(any -> instance.cluster()),
            Set.of(),
            Duration.ofMinutes(5),
            fingerprint(),
            byAddress(SiteNode::fingerprint),
            Set.of(),
            Set.of());
    HomeMachine home = site.moved ? HomeMachine.of("elsewhere", "") : place.machine();
    return NodeOwnership.NONE
        .next(new NodeEvent.Inspected(store.url(), empty ? 0 : site.data.base().clusterId(), home))
        .participant(
            instance.on(byAddress(any -> "")),
            place,
            new MemberStates(site.serves, site.size, true, List.of(), false),
            StartVerdict.CLAIM);
  }

  private Map<String, String> byAddress(Function<SiteNode, String> value) {
    return site.nodes.stream().collect(Collectors.toMap(SiteNode::address, value));
  }

  private String address() {
    return site.network + ":" + id;
  }

  private String fingerprint() {
    return site.name + "-machine-" + id;
  }

  /** Returns the revision that the status calls stored; 0 if the status warns that it is not. */
  long calledStored() {
    Snapshots.State state = backups.service().state();
    boolean trusted =
        state.problem().isEmpty() || state.problem().contains("belongs to this cluster");
    return trusted ? backups.service().changesRevision() : 0;
  }
}
