package sh.crit.e2d.core.internal.order;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.core.internal.engine.ClusterChangeLock.Lease;
import sh.crit.e2d.spi.etcd.EtcdCluster;

/**
 * Defragments the database of one member, which answers nobody meanwhile. etcd writes all that is
 * in use to a new file, and goes on with that when the caller has given up waiting.
 */
final class Defragmentation {
  private static final Logger LOG = LoggerFactory.getLogger(Defragmentation.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Duration USUAL = Duration.ofSeconds(60);
  private static final Duration READ = Duration.ofSeconds(5);
  private static final long PAUSE_MILLIS = 1000;

  /** Enough for databases of many gigabytes on a slow disk. */
  private static final int MOST_READS = 180;

  private final EtcdCluster client;
  private final NodeControl control;

  Defragmentation(NodeControl control) {
    this.client = control.client();
    this.control = control;
  }

  /** Returns, when the member serves again, what was gained. */
  String run(Member member, Lease lease) throws E2dException {
    String url = member.clientUrls().get(0);
    long before = client.status(url, DEADLINE).dbSize();
    try {
      client.defragment(url, USUAL);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.UNREACHABLE) {
        throw e;
      }
      awaitServing(url, lease, e);
    }
    long after = client.status(url, DEADLINE).dbSize();
    return CurrentCluster.label(member) + ": " + before + " bytes before, " + after + " after";
  }

  private void awaitServing(String url, Lease lease, E2dException failure) throws E2dException {
    for (int read = 0; read < MOST_READS; read++) {
      if (control.serves(url, READ)) {
        return;
      }
      try {
        lease.renew();
      } catch (E2dException e) {
        LOG.debug("the lock may not last until {} serves: {}", url, e.getMessage());
      }
      control.pause(PAUSE_MILLIS, "the member is being defragmented");
    }
    throw failure;
  }
}
