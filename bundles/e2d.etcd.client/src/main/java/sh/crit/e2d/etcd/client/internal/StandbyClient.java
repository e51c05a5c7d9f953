package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.kv.GetResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.client.internal.changes.ChangedKeys;
import sh.crit.e2d.etcd.client.internal.changes.LiveMirror;
import sh.crit.e2d.etcd.client.internal.changes.StandbyDatabase;
import sh.crit.e2d.etcd.client.internal.changes.StandbyKeys;
import sh.crit.e2d.etcd.client.internal.changes.StandbyLeases;
import sh.crit.e2d.etcd.data.internal.EtcdDataDirectory;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.restore.LastSessions;

/**
 * Makes the etcd calls that standby clusters and their primaries need. This class does not own the
 * connections that it uses.
 */
final class StandbyClient implements EtcdStandby {

  private final ChannelPool channels;
  private final AnyMember any;
  private final Duration deadline;

  StandbyClient(ChannelPool channels, AnyMember any, Duration deadline) {
    this.deadline = deadline;
    this.channels = channels;
    this.any = any;
  }

  @Override
  public State read(List<String> endpoints) throws E2dException {
    return any.member(
        "etcd.standby",
        endpoints,
        deadline,
        true,
        (url, calls, status) -> state(status, calls.read(StandbyKeys.FIRST, StandbyKeys.ALL)));
  }

  @Override
  public State readLocally(String endpoint) throws E2dException {
    MemberCalls calls = calls("etcd.standby", endpoint);
    return state(calls.status(), calls.read(StandbyKeys.FIRST, StandbyKeys.ALL_LOCALLY));
  }

  /**
   * Builds the state from a member's status and keys. Callers request the status before the keys,
   * so every fence (an alarm that blocks writes) in the status was raised before the revision was
   * read.
   */
  private static State state(StatusResponse status, GetResponse keys) {
    Optional<KeyValue> role = StandbyKeys.find(keys, StandbyKeys.ROLE);
    return new State(
        keys.getHeader().getClusterId(),
        keys.getHeader().getRevision(),
        status.getLeader() == status.getHeader().getMemberId(),
        role.map(key -> key.getValue().toString(UTF_8)).orElse(""),
        StandbyKeys.roleRevision(keys),
        StandbyKeys.position(keys),
        EtcdStandby.fences(status.getErrorsList()));
  }

  @Override
  public boolean setRole(String endpoint, State read, String role, Optional<Position> position)
      throws E2dException {
    return calls("etcd.standby", endpoint)
        .transact(StandbyKeys.setRole(read.roleRevision(), role, position))
        .isSucceeded();
  }

  @Override
  public void fence(String endpoint, long id) throws E2dException {
    calls("etcd.fence", endpoint).corruptionAlarm(FENCE_MARK | id, true);
  }

  @Override
  public void lift(String endpoint, long id) throws E2dException {
    calls("etcd.fence", endpoint).corruptionAlarm(FENCE_MARK | id, false);
  }

  private MemberCalls calls(String operation, String endpoint) {
    return new MemberCalls(operation, endpoint, channels, Deadline.after(deadline));
  }

  @Override
  public void compact(String endpoint, long revision, boolean wait) throws E2dException {
    new StandbyDatabase(endpoint, channels).compact(revision, wait);
  }

  @Override
  public Mirror mirror(String endpoint) {
    return new LiveMirror(endpoint, channels);
  }

  @Override
  public Leases leases(String endpoint) {
    return new StandbyLeases(endpoint, channels);
  }

  @Override
  public void expireLeases(String endpoint, State read, Duration age) throws E2dException {
    try (StandbyLeases leases = new StandbyLeases(endpoint, channels)) {
      leases.expire(read, age);
    }
  }

  @Override
  public void releaseLocks(String endpoint, State read, LastSessions sessions) throws E2dException {
    try (StandbyLeases leases = new StandbyLeases(endpoint, channels)) {
      leases.release(read, sessions);
    }
  }

  @Override
  public boolean changedAfter(String endpoint, long revision, Consumer<EtcdChanges.Change> each)
      throws E2dException {
    return new ChangedKeys(endpoint, channels).after(revision, each);
  }

  @Override
  public long revision(Path database) throws E2dException {
    return EtcdDataDirectory.revision(database);
  }
}
