package sh.crit.e2d.etcd.internal.client;

import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.maintenance.HashKVResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.ClusterReading;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.client.EtcdUser;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.etcd.internal.changes.ChangesClient;
import sh.crit.e2d.etcd.internal.readonly.ClientTls;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.files.EtcdQuota;
import sh.crit.e2d.spi.etcd.EtcdChanges;
import sh.crit.e2d.spi.etcd.EtcdCluster;
import sh.crit.e2d.spi.etcd.EtcdCluster.MemberStatus;
import sh.crit.e2d.spi.etcd.EtcdContent;
import sh.crit.e2d.spi.etcd.EtcdKeys;
import sh.crit.e2d.spi.etcd.EtcdLock;
import sh.crit.e2d.spi.etcd.EtcdRecords;
import sh.crit.e2d.spi.etcd.EtcdStandby;
import sh.crit.e2d.spi.etcd.EtcdStatistics;
import sh.crit.e2d.spi.etcd.EtcdUsers;

/** Manages the members of clusters, and provides the other clients over the same connections. */
public final class EtcdClient implements EtcdCluster, AutoCloseable {

  /** Field 12 of a status, {@code dbSizeQuota}, which etcd sends since version 3.6. */
  private static final int QUOTA_FIELD = 12;

  private final ChannelPool channels;
  private final AnyMember any;
  private final long quota;
  private final Optional<RootUser> root;

  /**
   * Connects to nobody yet. The node presents the certificate of its own etcd's client port, the
   * only one that every node has.
   */
  public EtcdClient(EtcdConfig config) {
    this(
        config,
        Optional.of(text(config.rootPasswordFile()))
            .filter(file -> !file.isEmpty())
            .map(file -> new RootUser(Path.of(file), text(config.advertiseClientUrl()))));
  }

  private EtcdClient(EtcdConfig config, Optional<RootUser> root) {
    this(
        new PemFiles(text(config.caCert()), text(config.serverCert()), text(config.serverKey())),
        root.map(RootUser::user)
            .orElseGet(() -> new EtcdUser(text(config.user()), config::password, true)),
        text(config.serverCert()).isEmpty()
            ? List.of()
            : List.of(otherScheme(text(config.advertiseClientUrl()))),
        OwnListener.of(text(config.advertiseClientUrl()), text(config.listenClientUrl())),
        quota(config.flags()),
        root);
  }

  /**
   * Connects to nobody yet.
   *
   * @param pem for URLs that begin with https
   */
  EtcdClient(PemFiles pem) {
    this(pem, List.of());
  }

  /**
   * Connects to nobody yet.
   *
   * @param pem for URLs that begin with https
   * @param otherwise answers reads of the cluster when no named member was reached
   */
  EtcdClient(PemFiles pem, List<String> otherwise) {
    this(pem, new EtcdUser("", ""), otherwise, Optional.empty(), quota());
  }

  EtcdClient(
      PemFiles pem,
      EtcdUser user,
      List<String> otherwise,
      Optional<OwnListener> listener,
      long quota) {
    this(pem, user, otherwise, listener, quota, Optional.empty());
  }

  EtcdClient(
      PemFiles pem,
      EtcdUser user,
      List<String> otherwise,
      Optional<OwnListener> listener,
      long quota,
      Optional<RootUser> root) {
    this.root = root;
    this.channels = new ChannelPool(pem, user, listener);
    this.any = new AnyMember(channels, otherwise);
    this.quota = quota;
  }

  /** The quota of an etcd with these flags, 0 for none. All members should have the same. */
  private static long quota(String... flags) {
    long bytes = EtcdQuota.among(flags);
    return bytes == Long.MAX_VALUE ? 0 : bytes;
  }

  /**
   * Returns the client for the cluster's content, over the same connections; it ends with this
   * client.
   */
  public EtcdContent content() {
    return new ContentClient(channels, any);
  }

  /** Returns the reader of records for the member with this file; as {@link #content}. */
  public EtcdRecords records(Path database) {
    return new RecordsClient(channels, database);
  }

  /** Returns the client for single keys of an etcd with these flags; as {@link #content}. */
  public EtcdKeys keys(String... flags) {
    return new KeysClient(channels, any, flags);
  }

  /** Returns the client for the lock on changes of the cluster; as {@link #content}. */
  EtcdLock lock() {
    return new LockClient(channels, any);
  }

  /** Returns the client for the users of an etcd with these flags; as {@link #content}. */
  EtcdUsers users(String... flags) {
    List<String> arguments =
        Stream.ofNullable(flags).flatMap(Stream::of).map(flag -> "--" + flag).toList();
    return new UsersClient(channels, new ClientTls(PemFiles.NONE, arguments));
  }

  /** Returns the client for figures of members; as {@link #content}. */
  EtcdStatistics statistics() {
    return new StatisticsClient(channels, this::convert);
  }

  /**
   * Returns the client for standbys and their primaries; as {@link #content}.
   *
   * @param deadline of each call about roles and fences
   */
  public EtcdStandby standby(Duration deadline) {
    return new StandbyClient(channels, any, deadline);
  }

  /** Returns the client for changes of keys, which keeps large revisions in that directory. */
  EtcdChanges changes(Path spool) {
    return new ChangesClient(channels, spool);
  }

  /** Returns the client for changes of keys; as {@link #content}. */
  public EtcdChanges changes() {
    return new ChangesClient(channels);
  }

  /**
   * While a cluster changes to TLS, the etcd of this node may still use the scheme that is not
   * configured. Other members are never called with the other scheme, because a man in the middle
   * could answer.
   */
  private static String otherScheme(String own) {
    return own.startsWith("https:")
        ? own.replaceFirst("^https:", "http:")
        : own.replaceFirst("^http:", "https:");
  }

  private static String text(String value) {
    return value == null ? "" : value.strip();
  }

  @Override
  public ClusterReading read(List<String> endpoints, Duration deadline) throws E2dException {
    ClusterReading reading =
        any.member("etcd.read", endpoints, deadline, true, EtcdClient::reading);
    if (root.isPresent()) {
      root.get().protect(reading, channels);
    }
    return reading;
  }

  /** Returns what is wrong with the file of the root password. */
  List<String> warnings() {
    return root.map(RootUser::warnings).orElse(List.of());
  }

  @Override
  public MemberStatus status(String endpoint, Duration deadline) throws E2dException {
    return convert(
        new MemberCalls("etcd.status", endpoint, channels, Deadline.after(deadline)).status());
  }

  private MemberStatus convert(StatusResponse status) {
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
            .orElse(quota),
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
    return any.member(
        "etcd.member-add",
        endpoints,
        deadline,
        false,
        (url, calls, status) -> calls.addLearner(peerUrl));
  }

  @Override
  public void readdress(List<String> endpoints, long memberId, String peerUrl, Duration deadline)
      throws E2dException {
    any.member(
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
    any.member(
        "etcd.member-promote",
        leaderOrAll(endpoints, deadline.dividedBy(2)),
        Duration.ofNanos(end.leftNanos()),
        false,
        (url, calls, status) -> calls.promote(memberId));
  }

  /** A follower of etcd 3.4 passes a promotion on without the user, and the leader refuses it. */
  private List<String> leaderOrAll(List<String> endpoints, Duration deadline) {
    try {
      String leader =
          any.member(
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
    any.member(
        "etcd.move-leader",
        endpoints,
        deadline,
        true,
        (url, calls, status) -> {
          var unused = leading("etcd.move-leader", url, status);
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
    any.member(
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
  public boolean renewLease(String endpoint, long lease, Duration deadline) throws E2dException {
    return new LeaseCalls(endpoint, channels, deadline).renew(lease);
  }

  @Override
  public void acceptWrites(List<String> endpoints, Duration deadline) throws E2dException {
    any.member(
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
    any.member(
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
    any.member(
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

  @Override
  public void close() {
    channels.close();
  }

  private static ClusterReading reading(String url, MemberCalls calls, StatusResponse status)
      throws E2dException {
    GetResponse proof = calls.readThroughQuorum();
    List<Member> members = calls.members();
    // The hash is only valid if the leader's term is still the same.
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
