package sh.crit.e2d.vitals.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

class RevisionLagTest {
  private final RevisionLag lag = new RevisionLag();

  private static DataDescriptor peer(long cluster, long term, long index, long revision) {
    return new DataDescriptor(
        DataDescriptor.State.INTACT, cluster, 2, "b", term, 0, index, revision, List.of(), "");
  }

  private long behind(long second, long revision, DataDescriptor... others) {
    return lag.next(
            second * 1000,
            new MemberStatus(
                1, 1, 2, 5, revision, revision, 0, false, "", List.of(), "", "", 0, 0, revision),
            List.of(others))
        .millis();
  }

  @Test
  void doesNotAddUpTheMomentsByWhichAMemberTrails() {
    for (long i = 0; i < 30; i++) {
      assertEquals(0, behind(i, i * 100, peer(1, 5, i * 100 + 150, i * 100 + 150)));
    }
  }

  @Test
  void countsUntilNobodyHasTheRevisionAnyMore() {
    behind(0, 4, peer(1, 5, 90, 90));
    assertEquals(12_000, behind(12, 5, peer(1, 5, 99, 99)));
    assertEquals(0, behind(13, 5, peer(1, 5, 6, 6)));
  }

  @Test
  void ignoresOtherClustersAbandonedMembersAndOneThatDiffers() {
    DataDescriptor[] others = {
      peer(9, 5, 90, 90), peer(1, 4, 90, 90), peer(1, 5, 4, 90), peer(1, 5, 4, 4)
    };
    behind(0, 4, others);
    assertEquals(0, behind(60, 4, others));
  }
}
