package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.web.internal.FakeSources;
import sh.crit.e2d.web.internal.history.TimelineEvent;
import sh.crit.e2d.web.internal.history.TimelineStore;

class EventRecorderTest {
  private final SampleCluster cluster = new SampleCluster();
  private long now = System.currentTimeMillis();

  private void look(EventRecorder recorder) {
    recorder.record(new FakeSources(), cluster.state(), Headline.STARTING, now++);
  }

  @Test
  void aRestoredClusterHasANewLeaderEvenInTheSameTerm(@TempDir Path dir) {
    TimelineStore timeline = new TimelineStore(dir, Runnable::run);
    EventRecorder recorder = new EventRecorder(timeline, event -> {}, now);
    look(recorder);
    look(recorder);
    for (String restored : List.of("c2", "c3")) {
      cluster.clusterId = restored;
      cluster.members.keySet().forEach(id -> cluster.etcd(id, 3, 5, 10));
      look(recorder);
    }

    assertEquals(
        List.of("n2 term 5 of cluster c1", "n3 term 5 of cluster c2", "n3 term 5 of cluster c3"),
        timeline.events(Instant.ofEpochMilli(now)).stream()
            .filter(event -> event.kind().equals(TimelineEvent.LEADER))
            .map(event -> event.text() + " " + event.detail())
            .toList());
  }
}
