package sh.crit.e2d.etcd.client.internal.changes;

import io.etcd.jetcd.options.CompactOption;
import java.time.Duration;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.MemberClient;

/** Compacts and measures the database of a standby. */
public final class StandbyDatabase {

  /** The timeout of each call. If a compaction takes longer, etcd still continues it. */
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private final UnaryCalls calls;

  public StandbyDatabase(String url, ChannelPool channels) {
    calls = new UnaryCalls("etcd.standby", url, channels, DEADLINE);
  }

  /** See {@link sh.crit.e2d.internal.etcd.client.EtcdStandby#compact}. */
  public void compact(long revision, boolean wait) throws E2dException {
    CompactOption option = CompactOption.builder().withCompactPhysical(wait).build();
    try {
      calls.call(client -> client.getKVClient().compact(revision, option));
    } catch (E2dException e) {
      if (!e.getMessage().contains("required revision has been compacted")) {
        throw e;
      }
    }
  }

  /** Returns the size of the database file in bytes. */
  long size() throws E2dException {
    return calls
        .call(client -> client.getMaintenanceClient().statusMember(MemberClient.TARGET))
        .getDbSize();
  }
}
