package sh.crit.e2d.snapshot.internal.faults;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.snapshot.internal.stubs.EtcdChangesStub;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;

/** One member of a site's cluster. */
@SuppressWarnings("overloads")
final class SiteEtcd extends FakeEtcd implements EtcdChangesStub {
  /** Spares the recorder its short polls. */
  private static final Duration SHORTEST_WAIT = Duration.ofMillis(2500);

  private final Site site;
  private final EventClock clock;

  SiteEtcd(Site site, EventClock clock, long id) {
    this.site = site;
    this.clock = clock;
    memberId = id;
    authVersion = 1;
    members =
        LongStream.rangeClosed(1, site.size)
            .mapToObj(each -> new Member(each, "n" + each, List.of(), List.of(), false))
            .toList();
  }

  private SiteData data() throws E2dException {
    if (!site.serves) {
      throw failure(ErrorCode.UNREACHABLE);
    }
    return site.data;
  }

  private static E2dException failure(ErrorCode code) {
    return new E2dException(code, "etcd.call", ENDPOINT, "etcd: " + code);
  }

  @Override
  public MemberStatus status(String endpoint, Duration deadline) throws E2dException {
    SiteData data = data();
    return new MemberStatus(
        data.base().clusterId(),
        memberId,
        site.leader,
        data.term(),
        data.term() + data.writes().size(),
        data.revision(),
        site.large ? 100 << 20 : 0,
        false,
        data.version(),
        List.of(),
        "",
        "",
        site.large ? 100 << 20 : 0,
        0,
        data.term() + data.writes().size());
  }

  @Override
  public Optional<String> get(List<String> endpoints, String key, Duration deadline)
      throws E2dException {
    return Optional.of(data().marker()).filter(marker -> !marker.isEmpty());
  }

  @Override
  public byte[] snapshotBytes() {
    return ModelEtcd.encode(site.data.at(site.data.revision()), 6);
  }

  @Override
  public Proof prove(String endpoint, long at, Duration deadline) throws E2dException {
    if (!data().has(at)) {
      throw failure(ErrorCode.COMPACTED);
    }
    Set<String> all = data().at(at).keys().keySet();
    return new Proof(at, 0, all.toString().hashCode(), all.size());
  }

  @Override
  public Feed watch(String endpoint, long from, Duration deadline) throws E2dException {
    if (from <= data().base().revision()) {
      throw failure(ErrorCode.COMPACTED);
    }
    int start = site.starts;
    return new Feed() {
      private long wanted = from;

      @Override
      public Optional<Revision> next(Duration wait) throws E2dException {
        if (start != site.starts) {
          throw failure(ErrorCode.UNREACHABLE);
        }
        if (!data().has(wanted)) {
          clock.runAhead(wait.compareTo(SHORTEST_WAIT) < 0 ? SHORTEST_WAIT : wait);
          return Optional.empty();
        }
        Change put = new Put(Bytes.of(data().keyOf(wanted)), Bytes.of(""), 0, wanted, 1);
        return Optional.of(new Revision(wanted++, clock.instant(), List.of(put)));
      }

      @Override
      public void close() {
        // Nothing is held.
      }
    };
  }

  @Override
  public Optional<List<LiveLease>> leases(String endpoint, int most, Duration deadline) {
    return Optional.of(List.of());
  }

  @Override
  public OptionalLong grantedTtl(String endpoint, long lease, Duration deadline) {
    return OptionalLong.empty();
  }

  @Override
  public Replay replay(String endpoint, Duration deadline) throws E2dException {
    throw failure(ErrorCode.FAILED);
  }
}
