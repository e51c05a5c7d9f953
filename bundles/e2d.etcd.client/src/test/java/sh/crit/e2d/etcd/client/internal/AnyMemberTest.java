package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.testkit.etcd.RealEtcd;

@Tag("long")
class AnyMemberTest {
  private static final Duration TIME = Duration.ofSeconds(40);

  /** A change is never repeated, so the other members need no share of its time. */
  @Test
  void aSlowChangeGetsTheWholeDeadline(@TempDir Path dir) throws Exception {
    try (RealEtcd etcd = new RealEtcd("a", dir, "http").foundAlone().awaitSettled();
        ChannelPool channels = new ChannelPool(PemFiles.NONE)) {
      List<String> members = Collections.nCopies(40, etcd.clientUrl);
      AnyMember.Work<Long> slow =
          (url, calls, status) -> {
            Deadline twoShares = Deadline.after(TIME.dividedBy(members.size() / 2));
            await().atMost(TIME).until(twoShares::hasPassed);
            return calls.grant(TIME);
          };

      long lease = new AnyMember(channels, List.of()).member("lock", members, TIME, false, slow);

      assertNotEquals(0, lease);
    }
  }
}
