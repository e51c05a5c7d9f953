package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.OwnerInfo;

/** What a node tells its peers about its data. */
class AnnouncementTest {
  private static final Optional<EtcdExit> REFUSED =
      Optional.of(Observations.ended(EtcdExit.Reason.CORRUPT, "page 5 already freed"));

  private static DataDescriptor told(
      DataDescriptor data, boolean running, Optional<EtcdExit> lastExit) {
    return told(NodeState.NEW, Observations.of(data, running, lastExit)).data();
  }

  private static NodeInfo told(NodeState state, Observation seen) {
    return told(state, seen, "");
  }

  private static NodeInfo told(NodeState state, Observation seen, String backupUrl) {
    Duration minute = Duration.ofMinutes(1);
    EngineConfig config =
        new EngineConfig(
            "n1",
            "i1",
            "m1",
            Observations.PEER_URL,
            Observations.CLIENT_URL,
            Observations.GOSSIP,
            ClusterSpec.of(3, "token", minute, minute),
            backupUrl,
            "",
            minute,
            false,
            Optional.empty());
    OwnerInfo owner = new OwnerInfo("", "", OwnerInfo.State.NONE, "", "", "");
    return Announcement.of(config, state, seen, Optional.empty(), owner, false, 0);
  }

  @Test
  void announcesTheClusterThatRemovedThisNode() {
    Observation seen = Observations.of(DataDescriptor.absent(), false, Optional.empty());

    assertEquals(0, told(NodeState.NEW, seen).letGoBy());
    assertEquals(0xc1, told(NodeState.NEW.withRemovedBy(0xc1), seen).letGoBy());
  }

  @Test
  void nodesWithTheSameStoreAnnounceTheSameId() {
    assertEquals(store("s3://bucket/a"), store("s3://bucket/a"));
    assertNotEquals(store("s3://bucket/a"), store("s3://bucket/b"));
    assertEquals("", store("file:///backups"), "a directory of each node's own");
  }

  private static String store(String url) {
    Observation seen = Observations.of(DataDescriptor.absent(), false, Optional.empty());
    return told(NodeState.NEW, seen, url).backup().orElseThrow().store();
  }

  @Test
  void announcesDataThatEtcdRefusedAsCorrupt() {
    DataDescriptor told = told(Observations.intact(false), false, REFUSED);

    assertEquals(DataDescriptor.corrupt("etcd refused it: page 5 already freed"), told);
  }

  @Test
  void announcesIntactDataAfterAnotherExitOfEtcd() {
    DataDescriptor intact = Observations.intact(false);
    Optional<EtcdExit> crashed = Optional.of(Observations.ended(EtcdExit.Reason.CRASHED, "panic"));

    assertEquals(intact, told(intact, false, Optional.empty()));
    assertEquals(intact, told(intact, false, crashed));
    assertEquals(intact, told(intact, true, REFUSED), "another etcd runs on it since");
  }

  @Test
  void announcesNewDataAfterRefusedData() {
    DataDescriptor unknown = DataDescriptor.unknown("I/O error");

    assertEquals(DataDescriptor.absent(), told(DataDescriptor.absent(), false, REFUSED));
    assertEquals(unknown, told(unknown, false, REFUSED));
  }
}
