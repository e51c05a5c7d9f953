package sh.crit.e2d.keyspace.internal.past;

import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.keyspace.internal.KeyspaceConfig;
import sh.crit.e2d.keyspace.internal.follow.RecordListener;

/**
 * Provides the history of keys to commands and to this OSGi bundle. It also samples the member's
 * revision over time, so that revisions can be dated.
 */
@Component(
    configurationPid = "sh.crit.e2d.keyspace",
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    immediate = true)
public final class PastComponent implements Past, KeyHistory, RecordListener {
  /**
   * Limits concurrent queries, because each takes some megabytes of heap and may unpack a backup.
   */
  private static final int MAX_QUESTIONS = 2;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile NodeService nodeService;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile StoredHistory stored;

  private final DatabaseRecords member;
  private final TemporaryDirectory temporary;
  private final RevisionSamples samples;
  private final Semaphore questions = new Semaphore(MAX_QUESTIONS);

  /**
   * The cluster ID for new samples. Used only by the thread that calls the RecordListener methods.
   */
  private String sampledCluster = "";

  private interface Query {
    ChangesView answer(PastReading past) throws E2dException;
  }

  @Activate
  public PastComponent(@Reference DatabaseRecords member, KeyspaceConfig config) {
    NodeFiles files = new NodeFiles(Path.of(config.dataDir()));
    this.member = member;
    samples = new RevisionSamples(files.revisionTimes());
    temporary = new TemporaryDirectory(files.past(), FreeSpace::ofSystem);
    temporary.clear();
  }

  @Deactivate
  void deactivate() {
    samples.save();
  }

  @Override
  public void take(KeyRecord record, DatabaseRecords.Value value) {}

  @Override
  public void end(Round round) {
    if (sampledCluster.isEmpty() || !round.continuous() || round.first() <= round.last()) {
      sampledCluster = status().map(NodeStatusView::clusterId).orElse("");
    }
    if (!sampledCluster.isEmpty()) {
      samples.add(sampledCluster, round.last(), round.to());
    }
  }

  private Optional<NodeStatusView> status() {
    return Optional.ofNullable(nodeService).map(NodeService::nodeStatus);
  }

  @Override
  public Reading open(Consumer<String> progress) throws E2dException {
    return reading(progress);
  }

  private PastReading reading(Consumer<String> progress) throws E2dException {
    NodeStatusView status = status().orElseThrow(() -> refused("e2d is starting or stopping"));
    String followed =
        status
            .standby()
            .filter(part -> part.role() == StandbyView.Role.STANDBY)
            .map(StandbyView::store)
            .orElse("");
    PastSources.Node node =
        new PastSources.Node(
            member, Optional.ofNullable(stored), status.clusterId(), followed, temporary);
    return PastReading.open(node, samples, Clock.system(ZoneId.systemDefault()), progress);
  }

  @Override
  public ChangesView history(Question question, Consumer<String> progress) throws E2dException {
    return answer(past -> new HistoryQuery(past, question).answer(), progress);
  }

  @Override
  public ChangesView diff(Question question, Consumer<String> progress) throws E2dException {
    return answer(past -> new DiffQuery(past, question).answer(), progress);
  }

  private ChangesView answer(Query query, Consumer<String> progress) throws E2dException {
    if (!questions.tryAcquire()) {
      throw refused("this node is already reading the history for " + MAX_QUESTIONS + " commands");
    }
    try (PastReading past = reading(progress)) {
      return query.answer(past);
    } finally {
      questions.release();
    }
  }

  private static E2dException refused(String why) {
    return new E2dException(ErrorCode.REFUSED_FOR_NOW, "past.open", "", why + "; try again soon");
  }
}
