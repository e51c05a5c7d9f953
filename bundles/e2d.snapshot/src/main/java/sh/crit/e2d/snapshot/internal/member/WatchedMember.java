package sh.crit.e2d.snapshot.internal.member;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.snapshot.internal.catalog.Origin;

/**
 * The etcd member that a companion currently reads. e2d does not run this member, and it may be on
 * another machine.
 */
public final class WatchedMember extends OwnMember {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedMember.class);

  /** The timeout for reading the auth version. Incremental backups wait for the answer. */
  private static final Duration USERS_DEADLINE = Duration.ofSeconds(3);

  public WatchedMember(
      EtcdCluster cluster, EtcdContent content, Supplier<String> url, Supplier<String> node) {
    super(cluster, content, url, node);
  }

  @Override
  public boolean mayVanish() {
    return true;
  }

  @Override
  public boolean hasLogAt(Path directory) {
    return Files.exists(directory);
  }

  @Override
  public long askAuthVersion(String source, long admitted) {
    try {
      return source.isEmpty() ? 0 : content().askAuthVersion(source, USERS_DEADLINE);
    } catch (E2dException e) {
      LOG.debug("{} does not tell of its users and roles", source, e);
      // If etcd accepted this node before and rejects it now, authentication is enabled and has
      // changed. Assume the next even auth version, because even versions have authentication
      // enabled.
      boolean changed = admitted != 0 && e.code() == ErrorCode.PRECONDITION_FAILED;
      return changed ? admitted + 2 - admitted % 2 : 0;
    }
  }

  @Override
  public EtcdContent.Snapshot snapshot(String source, Origin state) throws E2dException {
    EtcdCluster.MemberStatus now = cluster().status(source, DEADLINE);
    if (now.clusterId() != state.clusterId() || now.revision() < state.revision()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "etcd.snapshot",
          source,
          source + " lacks revision " + state.revision() + ", at which the backup started");
    }
    return super.snapshot(source, state);
  }
}
