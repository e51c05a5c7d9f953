package sh.crit.e2d.keyspace.internal.deletions;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords.Value;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.keyspace.MassDeletions;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.keyspace.internal.follow.RecordListener;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;

/**
 * Passes each record in the local member's database to the mass deletion detector once, including
 * records written while e2d was not running, and publishes the mass deletions found.
 *
 * <p>It misses deletions that etcd compacts before they are read, and those from before the node
 * joined. If it has missed the beginning of a mass deletion, the undelete command that it suggests
 * does not cover those keys, but the command from another node may. A standby cluster sends no
 * alerts about deletions. After a restore, earlier mass deletions stay in the list, without an
 * undelete command.
 */
@Component(
    service = {MassDeletions.class, RecordListener.class},
    immediate = true)
public final class DeletionMonitor implements MassDeletions, RecordListener {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionMonitor.class);

  /**
   * The prefix of Kubernetes events, which are ignored: all have leases, and there may be millions.
   */
  private static final String EVENTS = KubernetesKey.ROOT + "events/";

  /** Skipping this many revisions indicates a restore, which skips at least twice as many. */
  private static final long JUMP = 500_000_000;

  private static final long SECOND_JUMP = 100_000;

  /**
   * If the database's revision goes back, the member may just be receiving its data again. Only
   * after this long is the cluster's data considered replaced.
   */
  private static final Duration CATCHING_UP = Duration.ofMinutes(5);

  /**
   * How far the database file may lag behind etcd. A deletion may therefore have happened this long
   * before a poll that did not see it.
   */
  private static final long LAG_MILLIS = 200;

  private static final Duration SAVED_WHILE_BUSY = Duration.ofMinutes(1);
  private static final Duration SAVED_WHILE_IDLE = Duration.ofMinutes(10);

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile NodeService nodeService;

  private final DatabaseRecords database;
  private final DeletionsFile file;
  private final DeletionsFile.Content state;
  private volatile List<MassDeletionView> views;
  private List<List<MassDeletion>> findings;

  private LeasedKeys leased = new LeasedKeys();

  /**
   * Whether {@code leased} has been filled. That is put off until the first key is deleted, because
   * it requires reading the whole database file.
   */
  private boolean leasesKnown;

  /**
   * The position of the last record processed in an unfinished round (poll). If the round has to be
   * read again, the records up to this position are skipped.
   */
  private Optional<Position> taken = Optional.empty();

  private Optional<Instant> behindSince = Optional.empty();
  private boolean inStep;
  private long savedRevision;
  private long savedTime;

  @Activate
  public DeletionMonitor(BundleContext context, @Reference DatabaseRecords database) {
    this(database, new NodeFiles(Path.of(context.getProperty("e2d.dataDir"))).massDeletions());
  }

  DeletionMonitor(DatabaseRecords database, Path path) {
    this.database = database;
    file = new DeletionsFile(path);
    state = file.read();
    findings = state.findings();
    views = state.views();
  }

  @Override
  public List<MassDeletionView> recent() {
    return recent(!views.isEmpty() && isStandby());
  }

  List<MassDeletionView> recent(boolean standby) {
    return standby ? views.stream().map(MassDeletion::forPrimary).toList() : views;
  }

  private boolean isStandby() {
    return Optional.ofNullable(nodeService)
        .flatMap(node -> node.nodeStatus().standby())
        .filter(part -> part.role() == StandbyView.Role.STANDBY)
        .isPresent();
  }

  @Override
  public void begin(Round round) {
    if (state.revision < 0) {
      state.revision = round.first() - 1;
      state.time = round.from().toEpochMilli();
    }
    inStep = round.first() == state.revision + 1;
    state.detector.between(state.time - LAG_MILLIS, round.to().toEpochMilli());
  }

  @Override
  public void take(KeyRecord record, Value value) throws E2dException {
    if (inStep) {
      pass(record, value);
    }
  }

  @Override
  public void end(Round round) throws E2dException {
    if (round.last() < state.revision) {
      behindSince = behindSince.or(() -> Optional.of(round.to()));
      if (Duration.between(behindSince.get(), round.to()).abs().compareTo(CATCHING_UP) < 0) {
        return;
      }
    }
    if (!inStep) {
      catchUp(round);
    }
    behindSince = Optional.empty();
    taken = Optional.empty();
    state.detector.settle();
    state.revision = round.last();
    state.time = round.to().toEpochMilli();
    publish();
  }

  private void catchUp(Round round) throws E2dException {
    long compacted = database.extent().compacted();
    if (round.last() < state.revision || isRestored(compacted)) {
      state.replaceData(compacted);
      state.detector.between(state.time - LAG_MILLIS, round.to().toEpochMilli());
      leased = new LeasedKeys();
      leasesKnown = false;
      taken = Optional.empty();
    }
    database.oldestFirst(
        state.revision + 1,
        round.last(),
        (record, value) -> {
          pass(record, value);
          return true;
        });
  }

  /**
   * Whether the cluster was restored, judging by how many revisions were skipped. A second restore
   * of the same backup skips fewer than the first, so a smaller jump also counts if the skipped
   * revisions have no records. A mere compaction would have left some.
   */
  private boolean isRestored(long compacted) throws E2dException {
    long skipped = compacted - state.revision;
    List<KeyRecord> first = new ArrayList<>();
    if (skipped >= SECOND_JUMP && skipped < JUMP) {
      database.oldestFirst(
          state.revision + 1,
          compacted - 1,
          (record, value) -> {
            first.add(record);
            return false;
          });
    }
    return skipped >= SECOND_JUMP && first.isEmpty();
  }

  private void pass(KeyRecord record, Value value) throws E2dException {
    if (isIgnored(record) || taken.filter(last -> !isBefore(last, record.position())).isPresent()) {
      return;
    }
    if (record.deletion() && !leasesKnown) {
      readLeases(record.position());
    }
    if (leasesKnown ? !leased.take(record) : record.lease() == 0) {
      state.detector.take(record, value);
    } else if (record.deletion() && leased.isInexact() && state.inexactFrom == 0) {
      state.inexactFrom = record.revision();
    }
    taken = Optional.of(record.position());
  }

  /**
   * Reads which keys have leases, up to a position. After a failure, the next call continues where
   * this one stopped.
   */
  private void readLeases(Position end) throws E2dException {
    database.oldestFirst(
        leased.revision(),
        end.revision(),
        (record, value) -> {
          boolean before = isBefore(record.position(), end);
          if (before && (record.lease() == 0 || !isIgnored(record))) {
            leased.take(record);
          }
          return before;
        });
    leasesKnown = true;
  }

  private static boolean isBefore(Position one, Position other) {
    return one.revision() == other.revision()
        ? one.change() < other.change()
        : one.revision() < other.revision();
  }

  private static boolean isIgnored(KeyRecord record) {
    byte[] key = record.key().toArray();
    return KeySelection.isOwn(key) || KeyPaths.of(key).startsWith(EVENTS);
  }

  private void publish() {
    boolean changed = !findings.equals(state.findings());
    if (changed) {
      findings = state.findings();
      List<MassDeletionView> previous = views;
      views = state.views();
      for (MassDeletionView view : views) {
        if (view.ended() && !view.command().isEmpty() && !previous.contains(view)) {
          LOG.info("{}; see e2d deletions", KeyNames.hide(view.summary()));
        }
      }
    }
    Duration interval = state.revision == savedRevision ? SAVED_WHILE_IDLE : SAVED_WHILE_BUSY;
    if (changed || Math.abs(state.time - savedTime) >= interval.toMillis()) {
      file.write(state);
      savedRevision = state.revision;
      savedTime = state.time;
    }
  }
}
