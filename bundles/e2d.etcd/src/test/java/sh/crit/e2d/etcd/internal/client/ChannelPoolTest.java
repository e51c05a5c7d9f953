package sh.crit.e2d.etcd.internal.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;

/** Connects to nobody, because a channel does that when it is first used. */
class ChannelPoolTest {
  @Test
  void theChannelToAScratchEtcdIsRemovedWithIt() throws Exception {
    String scratch = "http://scratch.invalid:2379";
    String member = "http://member.invalid:2379";
    try (ChannelPool channels = new ChannelPool(PemFiles.NONE)) {
      OwnEtcds.add(scratch, PemFiles.NONE);
      ManagedChannel toScratch = channels.get(scratch);
      ManagedChannel toMember = channels.get(member);
      assertFalse(toScratch.isShutdown());

      OwnEtcds.remove(scratch);

      assertSame(toMember, channels.get(member));
      assertTrue(toScratch.isShutdown());
    }
  }
}
