package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.cluster.MemberUpdateResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.maintenance.AlarmType;
import io.etcd.jetcd.maintenance.HashKVResponse;
import io.etcd.jetcd.options.GetOption;
import io.grpc.Channel;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;

/**
 * Makes the calls of one operation to one member, with a shared deadline.
 *
 * <p>The calls go through jetcd's client. Where a call uses a generated gRPC stub instead, its
 * comment says what jetcd's client lacks.
 */
final class MemberCalls {
  private static final Logger LOGGER = LoggerFactory.getLogger(MemberCalls.class);

  /** A key below e2d's prefix that is never written. Reading a missing key is cheap. */
  static final ByteSequence NO_KEY = ByteSequence.from("/_e2d/quorum", UTF_8);

  /** A zero byte, which etcd reads as "all keys" when it is both the start and end of a range. */
  static final ByteSequence EVERYTHING = ByteSequence.from(new byte[1]);

  /**
   * A member list request that sets {@code linearizable} (field 1), which jetcd's protocol file is
   * too old to contain. etcd 3.4 ignores the field and returns its local list, which is at least as
   * recent as the preceding linearizable read on the same member.
   */
  private static final MemberListRequest LINEARIZABLE_LIST =
      MemberListRequest.newBuilder()
          .setUnknownFields(
              UnknownFieldSet.newBuilder()
                  .addField(1, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                  .build())
          .build();

  /** The type of the CORRUPT alarm, which jetcd's protocol file is too old to contain. */
  private static final int CORRUPT = 2;

  private final String operation;
  private final String url;
  private final ChannelPool channels;
  private final Deadline deadline;

  MemberCalls(String operation, String url, ChannelPool channels, Deadline deadline) {
    this.operation = operation;
    this.url = url;
    this.channels = channels;
    this.deadline = deadline;
  }

  /**
   * Returns the member's status, which proves that it is reachable. Uses a stub, because jetcd's
   * client hides the quota and downgrade fields.
   */
  StatusResponse status() throws E2dException {
    try {
      StatusResponse status =
          byStub(
              ErrorCode.UNREACHABLE,
              channel ->
                  MaintenanceGrpc.newBlockingStub(channel)
                      .status(StatusRequest.getDefaultInstance()));
      channels.statuses().answered(url, status);
      return status;
    } catch (E2dException e) {
      channels.statuses().failed(url);
      throw e;
    }
  }

  /**
   * Makes a linearizable read. The member has already returned its status, so a timeout means that
   * there is no quorum.
   */
  GetResponse readThroughQuorum() throws E2dException {
    return read(NO_KEY, GetOption.builder().withCountOnly(true).build());
  }

  /** Lists the members with a linearizable read, which jetcd's client does not support. */
  List<Member> members() throws E2dException {
    return byStub(
            ErrorCode.NO_QUORUM,
            channel -> ClusterGrpc.newBlockingStub(channel).memberList(LINEARIZABLE_LIST))
        .getMembersList()
        .stream()
        .map(MemberCalls::member)
        .toList();
  }

  /**
   * Returns this member's local copy of the member list, which may be stale. etcd 3.4 returns this
   * copy even for a linearizable request.
   */
  List<Member> knownMembers() throws E2dException {
    return call(client -> client.getClusterClient().listMember()).getMembers().stream()
        .map(MemberCalls::member)
        .toList();
  }

  Member addLearner(String peerUrl) throws E2dException {
    List<URI> peer = peer(peerUrl);
    return member(call(client -> client.getClusterClient().addMember(peer, true)).getMember());
  }

  /** Changes a member's peer URL and returns the new list. */
  MemberUpdateResponse readdress(long memberId, String peerUrl) throws E2dException {
    List<URI> peer = peer(peerUrl);
    return call(client -> client.getClusterClient().updateMember(memberId, peer));
  }

  private List<URI> peer(String peerUrl) throws E2dException {
    try {
      return List.of(new URI(peerUrl));
    } catch (URISyntaxException e) {
      throw new E2dException(
          ErrorCode.FAILED, operation, url, "'" + peerUrl + "' is not a peer URL", e);
    }
  }

  Member promote(long memberId) throws E2dException {
    return call(client -> client.getClusterClient().promoteMember(memberId)).getMembers().stream()
        .filter(member -> member.getId() == memberId)
        .findFirst()
        .map(MemberCalls::member)
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.NOT_FOUND, operation, url, url + ": the promoted member is gone"));
  }

  void moveLeader(long memberId) throws E2dException {
    call(client -> client.getMaintenanceClient().moveLeader(memberId));
  }

  void defragment() throws E2dException {
    call(client -> client.getMaintenanceClient().defragmentMember(MemberClient.TARGET));
  }

  /**
   * Enables a downgrade, or cancels it if the version is empty; succeeds if there is nothing to do.
   */
  StatusResponse downgrade(String version) throws E2dException {
    return byStub(ErrorCode.NO_QUORUM, channel -> DowngradeCall.make(channel, version));
  }

  void remove(long memberId) throws E2dException {
    call(client -> client.getClusterClient().removeMember(memberId));
    try {
      settle();
    } catch (E2dException e) {
      LOGGER.warn("{}: it is not certain yet that the removal is committed", url, e);
    }
  }

  /**
   * Appends a no-op entry to the Raft log, so that a member removal becomes durable. etcd persists
   * that an entry is committed only when it writes the next entry. If the last voter were killed
   * before that, it would restart and wait forever for the removed member's vote.
   */
  void settle() throws E2dException {
    alarms();
  }

  /** Returns the active alarms. etcd writes even this query to the Raft log. */
  private List<AlarmMember> alarms() throws E2dException {
    return call(ErrorCode.NO_QUORUM, client -> client.getMaintenanceClient().listAlarms())
        .getAlarms();
  }

  /**
   * Raises or disarms an alarm. jetcd's client cannot raise alarms, and cannot disarm all types.
   */
  private void alarm(int type, long memberId, boolean raised) throws E2dException {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(
                raised ? AlarmRequest.AlarmAction.ACTIVATE : AlarmRequest.AlarmAction.DEACTIVATE)
            .setAlarmValue(type)
            .setMemberID(memberId)
            .build();
    byStub(ErrorCode.NO_QUORUM, channel -> MaintenanceGrpc.newBlockingStub(channel).alarm(request));
  }

  /**
   * Disarms all NOSPACE alarms. Refuses while a CORRUPT alarm is active, because before etcd 3.6
   * the CORRUPT alarm would lose its effect too.
   */
  void acceptWrites() throws E2dException {
    List<AlarmMember> alarms = alarms();
    if (alarms.stream().anyMatch(alarm -> alarm.getAlarmType() == AlarmType.UNRECOGNIZED)) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW, operation, url, url + " has the alarm CORRUPT too");
    }
    for (AlarmMember alarm : alarms) {
      if (alarm.getAlarmType() == AlarmType.NOSPACE) {
        spaceAlarm(alarm.getMemberId(), false);
      }
    }
  }

  /**
   * Disarms each CORRUPT alarm that is not a fence (an alarm that e2d raised to block writes).
   *
   * <p>Unless there are fences, also disarms NOSPACE, which etcd raises again if the database is
   * still full. Before etcd 3.6, disarming CORRUPT cancels the effect of NOSPACE on each member
   * until it restarts, so a restarted member would be the only one to refuse writes.
   */
  void disarmCorruption(Set<Long> fences) throws E2dException {
    for (AlarmMember alarm : alarms()) {
      if (alarm.getAlarmType() == AlarmType.UNRECOGNIZED
          && !EtcdStandby.isFence(alarm.getMemberId())) {
        corruptionAlarm(alarm.getMemberId(), false);
      }
    }
    if (fences.isEmpty()) {
      acceptWrites();
    }
  }

  /** Returns the member IDs of the active NOSPACE alarms. */
  List<Long> spaceAlarms() throws E2dException {
    return alarms().stream()
        .filter(alarm -> alarm.getAlarmType() == AlarmType.NOSPACE)
        .map(AlarmMember::getMemberId)
        .toList();
  }

  /** Raises or disarms the NOSPACE alarm for a member ID, which need not exist. */
  void spaceAlarm(long memberId, boolean raised) throws E2dException {
    alarm(io.etcd.jetcd.api.AlarmType.NOSPACE_VALUE, memberId, raised);
  }

  /** Raises or disarms the CORRUPT alarm for a member ID, which need not exist. */
  void corruptionAlarm(long memberId, boolean raised) throws E2dException {
    alarm(CORRUPT, memberId, raised);
  }

  /** Returns this member's hash of the keys up to a revision (0 for the newest). */
  HashKVResponse hash(long revision) throws E2dException {
    return call(client -> client.getMaintenanceClient().hashKV(MemberClient.TARGET, revision));
  }

  /** Returns the number of keys at a revision, by a local read on this member. */
  long count(long revision) throws E2dException {
    GetOption all =
        GetOption.builder()
            .withRange(EVERYTHING)
            .withRevision(revision)
            .withCountOnly(true)
            .withSerializable(true)
            .build();
    return call(client -> client.getKVClient().get(EVERYTHING, all)).getCount();
  }

  /** Checks the login with a local read, for which every etcd version authenticates the user. */
  void checkLogin() throws E2dException {
    GetOption local = GetOption.builder().withCountOnly(true).withSerializable(true).build();
    call(client -> client.getKVClient().get(NO_KEY, local));
  }

  /** Reads one key with a linearizable read. */
  GetResponse read(String key) throws E2dException {
    return read(ByteSequence.from(key, UTF_8), GetOption.DEFAULT);
  }

  GetResponse read(ByteSequence key, GetOption option) throws E2dException {
    return call(ErrorCode.NO_QUORUM, client -> client.getKVClient().get(key, option));
  }

  /** Builds a transaction with the given function, and commits it. */
  TxnResponse transact(UnaryOperator<Txn> request) throws E2dException {
    return call(client -> request.apply(client.getKVClient().txn()).commit());
  }

  /** Grants a lease with the given TTL, and returns its ID. */
  long grant(Duration life) throws E2dException {
    return call(client -> client.getLeaseClient().grant(life.toSeconds())).getID();
  }

  /** Revokes a lease, which deletes the keys that are bound to it. */
  void revoke(long lease) throws E2dException {
    call(client -> client.getLeaseClient().revoke(lease));
  }

  /** Converts a member to e2d's own type. */
  private static Member member(io.etcd.jetcd.api.Member member) {
    return new Member(
        member.getID(),
        member.getName(),
        member.getPeerURLsList(),
        member.getClientURLsList(),
        member.getIsLearner());
  }

  private static Member member(io.etcd.jetcd.cluster.Member member) {
    return new Member(
        member.getId(),
        member.getName(),
        member.getPeerURIs().stream().map(URI::toString).toList(),
        member.getClientURIs().stream().map(URI::toString).toList(),
        member.isLearner());
  }

  private <T> T call(Function<Client, CompletableFuture<T>> rpc) throws E2dException {
    return call(ErrorCode.UNREACHABLE, rpc);
  }

  private <T> T call(ErrorCode silence, Function<Client, CompletableFuture<T>> rpc)
      throws E2dException {
    return channels.call(operation, url, deadline, silence, member -> member.await(rpc));
  }

  private <T> T byStub(ErrorCode silence, Function<Channel, T> rpc) throws E2dException {
    return channels.call(operation, url, deadline, silence, member -> rpc.apply(member.channel()));
  }
}
