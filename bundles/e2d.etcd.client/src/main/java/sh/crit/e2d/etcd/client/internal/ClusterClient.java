package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.maintenance.HashKVResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;

/** The client for cluster membership and for the maintenance of members. */
final class ClusterClient implements EtcdCluster {
  /** The protobuf field {@code dbSizeQuota} of a status, which etcd sends since version 3.6. */
  private static final int QUOTA_FIELD = 12;

  private final ClientUrlChooser urls = new ClientUrlChooser(this::status);
  private final ChannelPool channels;
  private final AnyMember anyMember;
  private final LongSupplier quota;
  private final Optional<RootUser> root;
  private final PeerProbe peers;

  /**
   * @param quota the storage quota to assume for members that do not report theirs; 0 for none
   */
  ClusterClient(
      ChannelPool channels,
      AnyMember any,
      LongSupplier quota,
      Optional<RootUser> root,
      PeerProbe peers) {
    this.peers = peers;
    this.channels = channels;
    this.anyMember = any;
    this.quota = quota;
    this.root = root;
  }

  @Override
  public ClusterReading read(List<String> endpoints, Duration deadline) throws E2dException {
    Deadline end = Deadline.after(deadline);
    ClusterReading reading =
        anyMember.member("etcd.read", endpoints, deadline, true, ClusterClient::reading);
    if (root.isPresent()) {
      root.get().protect(reading, channels);
    }
    return urls.narrow(reading, end);
  }

  @Override
  public MemberStatus status(String endpoint, Duration deadline) throws E2dException {
    return convert(
        new MemberCalls("etcd.status", endpoint, channels, Deadline.after(deadline)).status());
  }

  @Override
  public boolean answersPeers(Member member, long clusterId, boolean proxied) {
    return peers.answers(member, clusterId, proxied);
  }

  MemberStatus convert(StatusResponse status) {
    return new MemberStatus(
        status.getHeader().getClusterId(),
        status.getHeader().getMemberId(),
        status.getLeader(),
        status.getRaftTerm(),
        status.getRaftIndex(),
        status.getHeader().getRevision(),
        status.getDbSize(),
        status.getIsLearner(),
        status.getVersion(),
        status.getErrorsList(),
        DowngradeCall.storage(status),
        DowngradeCall.target(status),
        status.getDbSizeInUse(),
        status.getUnknownFields().getField(QUOTA_FIELD).getVarintList().stream()
            .findFirst()
            .map(reported -> Math.max(0, reported))
            .orElseGet(quota::getAsLong),
        status.getRaftAppliedIndex());
  }

  @Override
  public List<Member> known(String endpoint, Duration deadline) throws E2dException {
    return new MemberCalls("etcd.member-list", endpoint, channels, Deadline.after(deadline))
        .knownMembers();
  }

  @Override
  public Member addLearner(List<String> endpoints, String peerUrl, Duration deadline)
      throws E2dException {
    return anyMember.member(
        "etcd.member-add",
        endpoints,
        deadline,
        false,
        (url, calls, status) -> calls.addLearner(peerUrl));
  }

  @Override
  public void readdress(List<String> endpoints, long memberId, String peerUrl, Duration deadline)
      throws E2dException {
    anyMember.member(
        "etcd.member-update",
        endpoints,
        deadline,
        false,
        (url, calls, status) -> calls.readdress(memberId, peerUrl));
  }

  @Override
  public void promote(List<String> endpoints, long memberId, Duration deadline)
      throws E2dException {
    Deadline end = Deadline.after(deadline);
    anyMember.member(
        "etcd.member-promote",
        leaderOrAll(endpoints, deadline.dividedBy(2)),
        Duration.ofNanos(end.leftNanos()),
        false,
        (url, calls, status) -> calls.promote(memberId));
  }

  /**
   * Returns the leader's URL if it can be found, or else all endpoints. Promotions should go to the
   * leader: an etcd 3.4 follower forwards them without the user's identity, so the leader refuses
   * them.
   */
  private List<String> leaderOrAll(List<String> endpoints, Duration deadline) {
    try {
      String leader =
          anyMember.member(
              "etcd.member-promote",
              endpoints,
              deadline,
              true,
              (url, calls, status) -> leading("etcd.member-promote", url, status));
      return List.of(leader);
    } catch (E2dException e) {
      return endpoints;
    }
  }

  private static String leading(String operation, String url, StatusResponse status)
      throws E2dException {
    if (status.getLeader() != status.getHeader().getMemberId()) {
      throw new E2dException(ErrorCode.REFUSED_FOR_NOW, operation, url, url + " is not the leader");
    }
    return url;
  }

  @Override
  public void moveLeader(List<String> endpoints, long memberId, Duration deadline)
      throws E2dException {
    anyMember.member(
        "etcd.move-leader",
        endpoints,
        deadline,
        true,
        (url, calls, status) -> {
          leading("etcd.move-leader", url, status);
          calls.moveLeader(memberId);
          return memberId;
        });
  }

  @Override
  public void handOver(String leader, long memberId, Duration deadline) throws E2dException {
    new MemberCalls("etcd.move-leader", leader, channels, Deadline.after(deadline))
        .moveLeader(memberId);
  }

  @Override
  public KeysHash keysHash(String endpoint, Duration deadline) throws E2dException {
    HashKVResponse answer =
        new MemberCalls("etcd.hash", endpoint, channels, Deadline.after(deadline)).hash(0);
    return new KeysHash(answer.getHeader().getRevision(), answer.getCompacted(), answer.getHash());
  }

  @Override
  public void disarmCorruption(List<String> endpoints, Duration deadline) throws E2dException {
    anyMember.member(
        "etcd.alarm",
        endpoints,
        deadline,
        true,
        (url, calls, status) -> {
          calls.disarmCorruption(EtcdStandby.fences(status.getErrorsList()));
          return url;
        });
  }

  @Override
  public void defragment(String endpoint, Duration deadline) throws E2dException {
    if (isSendingSnapshot(endpoint)) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "etcd.defragment",
          endpoint,
          "a backup is being read from "
              + endpoint
              + "; defragmentation would stop it from serving until that is done");
    }
    new MemberCalls("etcd.defragment", endpoint, channels, Deadline.after(deadline)).defragment();
  }

  @Override
  public boolean isSendingSnapshot(String endpoint) {
    return channels.isSending(endpoint);
  }

  @Override
  public Map<Long, Duration> leases(String endpoint, Duration longest, Duration deadline)
      throws E2dException {
    return new LeaseCalls(endpoint, channels, deadline).upTo(longest);
  }

  @Override
  public void leasedKeys(String endpoint, long lease, Consumer<byte[]> keys, Duration deadline)
      throws E2dException {
    new LeaseCalls(endpoint, channels, deadline).keys(lease, keys);
  }

  @Override
  public boolean renewLease(String endpoint, long lease, Duration deadline) throws E2dException {
    return new LeaseCalls(endpoint, channels, deadline).renew(lease);
  }

  @Override
  public void acceptWrites(List<String> endpoints, Duration deadline) throws E2dException {
    anyMember.member(
        "etcd.alarm",
        endpoints,
        deadline,
        true,
        (url, calls, status) -> {
          calls.acceptWrites();
          return url;
        });
  }

  @Override
  public void remove(List<String> endpoints, long memberId, Duration deadline) throws E2dException {
    anyMember.member(
        "etcd.member-remove",
        endpoints,
        deadline,
        false,
        (url, calls, status) -> {
          calls.remove(memberId);
          return memberId;
        });
  }

  @Override
  public void downgrade(List<String> endpoints, String version, Duration deadline)
      throws E2dException {
    anyMember.member(
        "etcd.downgrade",
        endpoints,
        deadline,
        true,
        (url, calls, status) -> calls.downgrade(version));
  }

  @Override
  public void settle(String endpoint, Duration deadline) throws E2dException {
    new MemberCalls("etcd.settle", endpoint, channels, Deadline.after(deadline)).settle();
  }

  private static ClusterReading reading(String url, MemberCalls calls, StatusResponse status)
      throws E2dException {
    GetResponse proof = calls.readThroughQuorum();
    List<Member> members = calls.members();
    // The leader from the status is only valid if the term has not changed since.
    boolean sameTerm = proof.getHeader().getRaftTerm() == status.getRaftTerm();
    return new ClusterReading(
        proof.getHeader().getClusterId(),
        members,
        sameTerm ? status.getLeader() : 0,
        proof.getHeader().getRaftTerm(),
        proof.getHeader().getRevision(),
        url);
  }
}
