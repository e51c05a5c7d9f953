package sh.crit.e2d.etcd.internal.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Member;

/**
 * Calls of one operation on one member, with a common deadline.
 *
 * <p>It uses jetcd's generated stubs without its Client, which would add Vert.x with its event loop
 * and worker threads, a resolver and retries. These few unary calls need none of that. A blocking
 * stub works on the calling thread.
 */
final class MemberCalls {
  private static final Logger LOGGER = LoggerFactory.getLogger(MemberCalls.class);

  /** Nobody writes this key, beside those of e2d. Reading a missing key is cheap. */
  private static final ByteString NO_KEY = ByteString.copyFromUtf8("/_e2d/quorum");

  /** As begin and end of a range, this means all keys to etcd. */
  private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

  /**
   * Field 1 of the request, {@code linearizable}, which jetcd's protocol file is too old to
   * contain. etcd 3.4 does not know it either and answers from its local list, which is no older
   * than the linearizable read before it on the same member.
   */
  private static final MemberListRequest LINEARIZABLE_LIST =
      MemberListRequest.newBuilder()
          .setUnknownFields(
              UnknownFieldSet.newBuilder()
                  .addField(1, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                  .build())
          .build();

  /** The alarm that jetcd's protocol file is too old to contain. */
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

  /** Returns the member's status, which proves that it can be reached. */
  StatusResponse status() throws E2dException {
    try {
      StatusResponse status =
          call(
              ErrorCode.UNREACHABLE,
              channel ->
                  timed(MaintenanceGrpc.newBlockingStub(channel))
                      .status(StatusRequest.getDefaultInstance()));
      channels.statuses().answered(url, status);
      return status;
    } catch (E2dException e) {
      channels.statuses().failed(url);
      throw e;
    }
  }

  /**
   * Reads through the quorum. The member has answered before, so a timeout means that there is no
   * quorum.
   */
  RangeResponse readThroughQuorum() throws E2dException {
    RangeRequest request = RangeRequest.newBuilder().setKey(NO_KEY).setCountOnly(true).build();
    return call(
        ErrorCode.NO_QUORUM, channel -> timed(KVGrpc.newBlockingStub(channel)).range(request));
  }

  /** Returns the current members, by a linearizable read. */
  MemberListResponse members() throws E2dException {
    return call(
        ErrorCode.NO_QUORUM,
        channel -> timed(ClusterGrpc.newBlockingStub(channel)).memberList(LINEARIZABLE_LIST));
  }

  /**
   * Returns the members as this one knows them, by a local read. etcd 3.4 gives the same answer
   * either way.
   */
  MemberListResponse knownMembers() throws E2dException {
    return call(
        ErrorCode.UNREACHABLE,
        channel ->
            timed(ClusterGrpc.newBlockingStub(channel))
                .memberList(MemberListRequest.getDefaultInstance()));
  }

  Member addLearner(String peerUrl) throws E2dException {
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(true).build();
    return member(
        call(
                ErrorCode.UNREACHABLE,
                channel -> timed(ClusterGrpc.newBlockingStub(channel)).memberAdd(request))
            .getMember());
  }

  /** Adds a member and returns the new list. */
  MemberUpdateResponse readdress(long memberId, String peerUrl) throws E2dException {
    MemberUpdateRequest request =
        MemberUpdateRequest.newBuilder().setID(memberId).addPeerURLs(peerUrl).build();
    return call(
        ErrorCode.UNREACHABLE,
        channel -> timed(ClusterGrpc.newBlockingStub(channel)).memberUpdate(request));
  }

  Member promote(long memberId) throws E2dException {
    MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(memberId).build();
    List<io.etcd.jetcd.api.Member> now =
        call(
                ErrorCode.UNREACHABLE,
                channel -> timed(ClusterGrpc.newBlockingStub(channel)).memberPromote(request))
            .getMembersList();
    return now.stream()
        .filter(member -> member.getID() == memberId)
        .findFirst()
        .map(MemberCalls::member)
        .orElseThrow(
            () ->
                new E2dException(
                    ErrorCode.NOT_FOUND, operation, url, url + ": the promoted member is gone"));
  }

  void moveLeader(long memberId) throws E2dException {
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(memberId).build();
    call(
        ErrorCode.UNREACHABLE,
        channel -> timed(MaintenanceGrpc.newBlockingStub(channel)).moveLeader(request));
  }

  void defragment() throws E2dException {
    call(
        ErrorCode.UNREACHABLE,
        channel ->
            timed(MaintenanceGrpc.newBlockingStub(channel))
                .defragment(DefragmentRequest.getDefaultInstance()));
  }

  /** Enables a downgrade, or ends it if the version is empty; succeeds if that is so already. */
  StatusResponse downgrade(String version) throws E2dException {
    return call(
        ErrorCode.NO_QUORUM,
        channel ->
            DowngradeCall.make(
                channel,
                CallOptions.DEFAULT.withDeadlineAfter(deadline.leftNanos(), TimeUnit.NANOSECONDS),
                version));
  }

  void remove(long memberId) throws E2dException {
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(memberId).build();
    call(
        ErrorCode.UNREACHABLE,
        channel -> timed(ClusterGrpc.newBlockingStub(channel)).memberRemove(request));
    try {
      settle();
    } catch (E2dException e) {
      LOGGER.warn("{}: it is not certain yet that the removal is committed", url, e);
    }
  }

  /**
   * Adds one more entry without effect to the log. etcd records that an entry is committed together
   * with the next one. A last voter that is killed before would wait forever for the vote of the
   * member that it removed.
   */
  void settle() throws E2dException {
    List<AlarmMember> unused = alarms();
  }

  /** Returns the active alarms. etcd writes the question to the log, too. */
  private List<AlarmMember> alarms() throws E2dException {
    return alarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET));
  }

  private List<AlarmMember> alarm(AlarmRequest.Builder request) throws E2dException {
    return call(
            ErrorCode.NO_QUORUM,
            channel -> timed(MaintenanceGrpc.newBlockingStub(channel)).alarm(request.build()))
        .getAlarmsList();
  }

  /**
   * Deactivates each alarm of a full database, but not beside an alarm CORRUPT: before etcd 3.6
   * that one would lose its effect too.
   */
  void acceptWrites() throws E2dException {
    List<AlarmMember> alarms = alarms();
    if (alarms.stream().anyMatch(alarm -> alarm.getAlarmValue() == CORRUPT)) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW, operation, url, url + " has the alarm CORRUPT too");
    }
    for (AlarmMember alarm : alarms) {
      if (alarm.getAlarm() == AlarmType.NOSPACE) {
        List<AlarmMember> unused =
            alarm(
                AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .setAlarm(AlarmType.NOSPACE)
                    .setMemberID(alarm.getMemberID()));
      }
    }
  }

  /** Raises or lifts the alarm CORRUPT in the name of a member, which need not exist. */
  void corruptionAlarm(long memberId, boolean raised) throws E2dException {
    List<AlarmMember> unused =
        alarm(
            AlarmRequest.newBuilder()
                .setAction(
                    raised
                        ? AlarmRequest.AlarmAction.ACTIVATE
                        : AlarmRequest.AlarmAction.DEACTIVATE)
                .setAlarmValue(CORRUPT)
                .setMemberID(memberId));
  }

  /** Returns etcd's hash of the keys up to a revision, 0 for the newest; asks this member alone. */
  HashKVResponse hash(long revision) throws E2dException {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    return call(
        ErrorCode.UNREACHABLE,
        channel -> timed(MaintenanceGrpc.newBlockingStub(channel)).hashKV(request));
  }

  /** Returns the number of keys at a revision; asks this member alone. */
  long count(long revision) throws E2dException {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(EVERYTHING)
            .setRangeEnd(EVERYTHING)
            .setRevision(revision)
            .setCountOnly(true)
            .setSerializable(true)
            .build();
    return call(
            ErrorCode.UNREACHABLE, channel -> timed(KVGrpc.newBlockingStub(channel)).range(request))
        .getCount();
  }

  /** Makes a call for which every version of etcd wants a user; asks this member alone. */
  void showUser() throws E2dException {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(NO_KEY).setCountOnly(true).setSerializable(true).build();
    RangeResponse unused =
        call(
            ErrorCode.UNREACHABLE,
            channel -> timed(KVGrpc.newBlockingStub(channel)).range(request));
  }

  /** Reads one key through the quorum. */
  RangeResponse read(String key) throws E2dException {
    return read(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  RangeResponse read(RangeRequest request) throws E2dException {
    return call(
        ErrorCode.NO_QUORUM, channel -> timed(KVGrpc.newBlockingStub(channel)).range(request));
  }

  TxnResponse transact(TxnRequest request) throws E2dException {
    return call(
        ErrorCode.UNREACHABLE, channel -> timed(KVGrpc.newBlockingStub(channel)).txn(request));
  }

  /** Grants a lease of this duration. */
  long grant(Duration life) throws E2dException {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(life.toSeconds()).build();
    return call(
            ErrorCode.UNREACHABLE,
            channel -> timed(LeaseGrpc.newBlockingStub(channel)).leaseGrant(request))
        .getID();
  }

  /** Revokes a lease, which deletes the keys that are bound to it. */
  void revoke(long lease) throws E2dException {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    call(
        ErrorCode.UNREACHABLE,
        channel -> timed(LeaseGrpc.newBlockingStub(channel)).leaseRevoke(request));
  }

  /** Converts a member to the type of our API. */
  static Member member(io.etcd.jetcd.api.Member member) {
    return new Member(
        member.getID(),
        member.getName(),
        member.getPeerURLsList(),
        member.getClientURLsList(),
        member.getIsLearner());
  }

  private <S extends AbstractBlockingStub<S>> S timed(S stub) {
    return stub.withDeadlineAfter(deadline.leftNanos(), TimeUnit.NANOSECONDS);
  }

  private <T> T call(ErrorCode silence, Function<Channel, T> rpc) throws E2dException {
    try {
      return channels.call(url, deadline, rpc);
    } catch (IOException e) {
      throw EtcdErrors.of(operation, url, e);
    } catch (StatusRuntimeException e) {
      throw EtcdErrors.of(operation, url, e, silence);
    }
  }
}
