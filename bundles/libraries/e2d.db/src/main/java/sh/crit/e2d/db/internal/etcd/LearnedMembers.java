package sh.crit.e2d.db.internal.etcd;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.transport.MemberUrl;

/**
 * Discovers the other members of the cluster, so that an application keeps working when the
 * configured members are down or were replaced.
 *
 * <p>Members may advertise URLs that only work on another host, such as {@code
 * http://localhost:2379}. A URL is therefore used only after a member of the same cluster has
 * answered there.
 */
final class LearnedMembers {
  private static final Logger LOGGER = LoggerFactory.getLogger(LearnedMembers.class);
  private static final long INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(1);
  private static final long ANSWER_MILLIS = 3_000;

  private final Etcd etcd;
  private final ChannelSelector channels;
  private final AtomicBoolean begun;

  /**
   * Creates the discovery without starting it.
   *
   * @param fixed whether the endpoints are fixed, so that discovery never starts automatically
   */
  LearnedMembers(Etcd etcd, ChannelSelector channels, boolean fixed) {
    this.etcd = etcd;
    this.channels = channels;
    this.begun = new AtomicBoolean(fixed);
  }

  /**
   * Starts the discovery thread, unless it has been started. Call this when a member has answered.
   */
  void begin() {
    if (!begun.get() && !begun.getAndSet(true)) {
      Thread thread = new Thread(this::run, "e2db-members");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private void run() {
    try {
      while (true) {
        refresh();
        etcd.pause(INTERVAL_MILLIS);
      }
    } catch (E2dbException e) {
      LOGGER.debug("the connection was closed", e);
    }
  }

  /** Fetches the member list once, and adds and drops channels to match it. */
  void refresh() {
    ManagedChannel from = etcd.channel();
    try {
      MemberListResponse cluster = members(from);
      List<MemberUrl> listed =
          cluster.getMembersList().stream()
              .filter(member -> !member.getIsLearner())
              .map(Member::getClientURLsList)
              .flatMap(List::stream)
              .map(MemberUrl::parse)
              .flatMap(Optional::stream)
              .toList();
      channels.learned().stream().filter(url -> !listed.contains(url)).forEach(channels::drop);
      listed.forEach(url -> use(url, cluster.getHeader().getClusterId()));
    } catch (StatusRuntimeException e) {
      LOGGER.debug("the members are not known", e);
    } catch (RuntimeException | Error e) {
      LOGGER.warn("failed to update the list of etcd members; retrying in a minute", e);
    }
  }

  private void use(MemberUrl url, long cluster) {
    Optional<ManagedChannel> channel = channels.open(url);
    if (channel.isPresent()) {
      if (isOf(cluster, channel.get())) {
        channels.use(channel.get());
      } else {
        channels.drop(url);
      }
    }
  }

  private boolean isOf(long cluster, ManagedChannel channel) {
    try {
      return members(channel).getHeader().getClusterId() == cluster;
    } catch (StatusRuntimeException e) {
      LOGGER.debug("no member answers there", e);
      return false;
    }
  }

  /**
   * Fetches the member list from a member. Any etcd user may make this request, whereas a status
   * request requires the root role.
   */
  private MemberListResponse members(ManagedChannel channel) {
    return etcd.asUser(
        channel,
        () ->
            ClusterGrpc.newBlockingStub(channel)
                .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .memberList(MemberListRequest.getDefaultInstance()));
  }
}
