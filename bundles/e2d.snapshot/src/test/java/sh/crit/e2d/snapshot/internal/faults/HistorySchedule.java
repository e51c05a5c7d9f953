package sh.crit.e2d.snapshot.internal.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;

/**
 * One random schedule of production, its clones and other clusters at one store. After each step, a
 * restore must return a state that production has had, with every write that was called stored.
 *
 * <p>It leaves out the documented limits: a clone whose original cannot answer, a clone of a
 * companion's cluster, and a rollback that neither a hash nor a recorded change can show.
 */
final class HistorySchedule {
  private static final int STEPS = 6;
  private static final RetentionPolicy SHORT =
      new RetentionPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, 1);

  enum Step {
    BACKUP,
    ELECTION,
    RESTART,
    PARTITION,
    CLONE,
    SECOND_CLUSTER,
    ROLLBACK,
    TOTAL_LOSS,
    FILLING_DISK,
    EMPTIED_STORE,
    DAMAGED_RECORD
  }

  private final Random random;
  private final SharedStore store;
  private final List<Site> sites = new ArrayList<>();
  private final Site production;

  /** The data of production after each of its writes, by the key of that write. */
  private final Map<String, SiteData> states = new HashMap<>();

  private final Set<String> calledStored = new TreeSet<>();
  private boolean believesStatus = true;
  private boolean rolledBack;
  private int writes;
  private long clusters;

  HistorySchedule(long seed, Path dir) {
    random = new Random(new SplittableRandom(seed).nextLong());
    store = new SharedStore(dir, new Random(random.nextLong()));
    production = newCluster("production");
  }

  List<String> trace() {
    return store.trace;
  }

  void play(List<Step> steps) throws Exception {
    write(production);
    production.powerOn();
    run(60);
    for (int i = 0; i < STEPS; i++) {
      Step step = any(steps);
      store.note(step.toString());
      take(step);
      run(random.nextInt(40));
      restore();
    }
    requireProgress();
  }

  private void take(Step step) throws Exception {
    Site site = any(sites);
    switch (step) {
      case BACKUP -> backUp(site);
      case ELECTION -> {
        site.leader = 1L + random.nextInt(site.size);
        site.data = site.data.elected();
      }
      case RESTART -> any(site.nodes).restart();
      case PARTITION -> site.linked = !site.linked;
      case CLONE -> startClone();
      case SECOND_CLUSTER -> startOther(newCluster("test" + sites.size()));
      case ROLLBACK -> rollBack();
      case TOTAL_LOSS -> loseAll();
      case FILLING_DISK -> {
        backUp(site);
        backUp(site);
        store.fill();
      }
      case EMPTIED_STORE -> emptyStore();
      case DAMAGED_RECORD -> store.damageRecord();
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Site newCluster(String name) {
    Site site =
        newSite(
            name,
            random.nextInt(3) == 0 ? 3 : 1,
            SiteData.of(new ModelEtcd.State(++clusters, 1, Map.of()), ""));
    site.companions = random.nextInt(4) == 0;
    site.large = site.records && random.nextBoolean();
    store.note(
        "%s: size %d, companions %b, records %b, large %b"
            .formatted(name, site.size, site.companions, site.records, site.large));
    return site;
  }

  private Site newSite(String name, int size, SiteData data) {
    Site site = new Site(name, size, data, store);
    site.records = random.nextInt(4) > 0;
    sites.add(site);
    return site;
  }

  /** Lets time pass, in which clients write to every cluster. */
  private void run(int seconds) {
    for (int passed = 0; passed < seconds; passed += 5) {
      store.clock.pass(Duration.ofSeconds(5));
      for (Site site : sites.stream().filter(each -> each.serves).toList()) {
        if (believesStatus) {
          site.nodes.forEach(node -> noteStored(site, node.calledStored()));
        }
        if (random.nextInt(4) == 0) {
          write(site);
        }
      }
    }
  }

  private void write(Site site) {
    String key = "%04d %s".formatted(++writes, site.name);
    site.data = site.data.with(key);
    if (site == production) {
      states.put(key, site.data);
    }
  }

  private void noteStored(Site site, long revision) {
    if (site.data.has(revision) && calledStored.addAll(site.data.at(revision).keys().keySet())) {
      store.note(site.name + " calls revision " + revision + " stored");
    }
  }

  /** Every cluster that reaches the store can be backed up, whoever owns the store. */
  private void backUp(Site site) {
    List<String> lines = new ArrayList<>();
    write(site);
    try {
      long revision = any(site.nodes).backups.service().make(false, lines::add).revision();
      if (lines.stream().noneMatch(line -> line.contains("--replace-newer"))) {
        noteStored(site, revision);
      }
    } catch (E2dException e) {
      store.require(!site.linked, site.name + " is not backed up: " + e.getMessage());
    }
  }

  private void reconnect() {
    production.linked = true;
    run(20);
  }

  private void startClone() {
    if (!production.companions) {
      reconnect();
      Site clone = newSite("clone" + sites.size(), production.size, production.data);
      clone.network = random.nextBoolean() ? production.network : clone.name;
      clone.moved = true;
      clone.large = production.large;
      run(random.nextInt(20));
      startOther(clone);
    }
  }

  private void startOther(Site site) {
    site.retention = random.nextInt(3) == 0 ? SHORT : site.retention;
    site.linked = random.nextBoolean();
    site.powerOn();
    run(random.nextInt(20));
    site.linked = true;
    backUp(site);
    run(30);
  }

  /** The operator copies the data, perhaps upgrades etcd, and later puts the copy back. */
  private void rollBack() throws E2dException {
    reconnect();
    SiteData copy = production.data;
    production.data = production.records && random.nextBoolean() ? copy.upgraded() : copy;
    production.startEtcd();
    write(production);
    run(45);
    backUp(production);
    store.clock.pass(Duration.ofSeconds(25));
    production.powerOff();
    production.data = copy;
    for (int left = random.nextInt(12); left > 0; left--) {
      write(production);
    }
    store.note(
        "production is put back to revision %d, and starts at %d"
            .formatted(copy.revision(), production.data.revision()));
    production.powerOn();
    rolledBack = true;
    if (random.nextInt(3) == 0) {
      run(random.nextInt(60));
      takeStore();
    }
  }

  private void takeStore() throws E2dException {
    store.note("production replaces what is stored");
    calledStored.clear();
    noteStored(
        production, any(production.nodes).backups.service().make(true, line -> {}).revision());
    rolledBack = false;
  }

  private void loseAll() throws Exception {
    if (production.companions) {
      return;
    }
    reconnect();
    production.powerOff();
    production.data = null;
    production.nodes.forEach(SiteNode::wipe);
    production.nodes.forEach(SiteNode::restart);
    for (int seconds = 0;
        production.nodes.get(0).verdict != Ownership.Verdict.OWNER;
        seconds += 5) {
      store.require(seconds < 60, "production may not restore its backups");
      run(5);
    }
    ModelEtcd.State state = restore();
    String marker = "{\"backup\":\"any\",\"cluster\":\"%x\"}".formatted(state.clusterId());
    production.data =
        SiteData.of(
            new ModelEtcd.State(++clusters, state.revision() + RestoreTime.BUMP, state.keys()),
            marker);
    production.startEtcd();
    rolledBack = false;
    run(80);
  }

  /** An empty store belongs to the cluster that comes first, unless that is a clone. */
  private void emptyStore() throws Exception {
    reconnect();
    store.empty();
    calledStored.clear();
    believesStatus = false;
    sites.forEach(this::write);
    run(90);
    rolledBack = false;
    if (store.restore().keys().keySet().stream().anyMatch(key -> key.contains("test"))) {
      takeStore();
      run(15);
    }
    believesStatus = true;
  }

  private ModelEtcd.State restore() throws Exception {
    ModelEtcd.State state = store.restore();
    store.require(rolledBack || !store.asked, "a restore asks although nothing was rolled back");
    TreeSet<String> keys = new TreeSet<>(state.keys().keySet());
    store.require(
        !keys.isEmpty() && states.keySet().containsAll(keys),
        "a restore has another cluster's data: " + keys);
    SiteData then = states.get(keys.last());
    store.require(
        then.at(then.revision()).keys().equals(state.keys()),
        "a restore mixes two histories: " + keys);
    store.require(
        keys.containsAll(calledStored),
        "a restore lacks writes that were called stored: "
            + calledStored.stream().filter(key -> !keys.contains(key)).toList());
    return state;
  }

  /** When the faults end, production's writes are stored again, or its nodes say why not. */
  private void requireProgress() throws Exception {
    store.note("all links are up");
    sites.forEach(site -> site.linked = true);
    write(production);
    String last = production.data.keyOf(production.data.revision());
    for (int seconds = 0;
        !(rolledBack ? isRollbackReported() : restore().keys().containsKey(last));
        seconds += 30) {
      store.require(
          seconds < 420,
          "production's writes are not stored: " + production.nodes.get(0).backups.warnings());
      run(30);
    }
    restore();
  }

  private boolean isRollbackReported() throws Exception {
    restore();
    return (store.asked || production.companions)
        && production.nodes.stream()
            .anyMatch(node -> node.backups.service().state().problem().contains("--replace-newer"));
  }
}
