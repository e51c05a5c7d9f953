package sh.crit.e2d.cloud.azure.internal;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.TokenRequests;

/**
 * Finds out whether this machine has a scheduled Preempt or Terminate event, or is in a standby
 * pool.
 *
 * <p>The first request for events enables Azure's Scheduled Events service, which then delays a
 * user-initiated restart by 15 minutes. So events are requested only if discovery has found a
 * machine or scale set that can get a Preempt or Terminate event.
 */
final class ScheduledEvents {
  private static final Gson GSON = new Gson();

  private final AzureIdentity identity;
  private final HttpApi http;
  private volatile boolean expected;

  /** The paths of the machines that were last seen in a standby pool. */
  private final Set<String> pooled = new ConcurrentSkipListSet<>(String.CASE_INSENSITIVE_ORDER);

  record Schedule(@SerializedName("Events") List<Entry> events) {
    Schedule {
      events = List.copyOf(events);
    }
  }

  record Entry(
      @SerializedName("EventType") String type,
      @SerializedName("Resources") List<String> machines) {
    Entry {
      machines = machines == null ? List.of() : machines;
    }

    boolean is(String wanted, String machine) {
      return wanted.equals(type) && machines.stream().anyMatch(machine::equalsIgnoreCase);
    }
  }

  record Named(String name, String resourceId) {
    Named {
      Objects.requireNonNull(name, "name");
    }
  }

  ScheduledEvents(AzureIdentity identity, HttpApi http) {
    this.identity = identity;
    this.http = http;
  }

  /**
   * Records whether a discovered machine or scale set can get a Preempt or Terminate event, and
   * whether it is in a standby pool.
   */
  void consider(AzureResource resource) {
    if (resource.getsNotices()) {
      expected = true;
    }
    if (resource.isPooled()) {
      pooled.add(resource.id());
    } else if (resource.properties().instanceView() != null) {
      pooled.remove(resource.id());
    }
  }

  /**
   * Returns what Azure has announced for this machine. The events are filtered by machine name,
   * because each machine also receives the events of the other machines in its scale set.
   */
  MachineNotice notice(PeerSearch search) throws E2dException {
    List<Entry> events =
        expected
            ? read(search, "scheduledevents?api-version=2020-07-01", Schedule.class).events()
            : List.of();
    if (events.isEmpty() && pooled.isEmpty()) {
      return MachineNotice.NONE;
    }
    Named own = read(search, "instance/compute?api-version=2021-02-01", Named.class);
    if (events.stream().anyMatch(event -> event.is("Preempt", own.name()))) {
      return MachineNotice.INTERRUPTION;
    }
    if (events.stream().anyMatch(event -> event.is("Terminate", own.name()))) {
      return MachineNotice.TERMINATION;
    }
    boolean inPool = own.resourceId() != null && pooled.contains(own.resourceId());
    return inPool ? MachineNotice.RESERVE : MachineNotice.NONE;
  }

  private <T> T read(PeerSearch search, String path, Class<T> type) throws E2dException {
    TokenRequests requests = AzureIdentity.ofMetadata(TokenRequests.within(http, search.left()));
    return requests.send(
        "cannot read Azure's scheduled events",
        identity.metadata(requests, path),
        body -> GSON.fromJson(body, type));
  }
}
