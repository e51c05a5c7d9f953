package sh.crit.e2d.keyspace.internal.usage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.keyspace.UsageView;
import sh.crit.e2d.internal.keyspace.UsageView.BusyKey;
import sh.crit.e2d.internal.keyspace.UsageView.LargeKey;
import sh.crit.e2d.internal.keyspace.UsageView.Share;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;

/**
 * The recent writes to one prefix, from which the write rates of a usage report are computed. They
 * are summed by part: a Kubernetes resource, a subprefix or a single key.
 *
 * <p>Rates are up to 5 seconds old, and cover no time before the start of e2d or the last
 * compaction. A member that is catching up shows the rate at which it catches up.
 */
final class RecentWrites {
  private static final int SHOWN = 10;

  /**
   * The bytes added per write when parts are ranked, so that a part with many small writes is not
   * evicted from the size-limited table of parts.
   */
  private static final int WRITE_WEIGHT = 1024;

  private final Breakdown sums;
  private final List<KeyGroup> busiestKeys;
  private final double seconds;

  /** Reads the records that were written during the period. Without a period, all rates are 0. */
  RecentWrites(DatabaseRecords records, String prefix, Optional<WritePace.Period> period)
      throws E2dException {
    sums = new Breakdown(prefix, group -> group.bytes + WRITE_WEIGHT * group.records);
    seconds = period.map(WritePace.Period::seconds).orElse(0.0);
    GroupTable keys = new GroupTable(Breakdown.TABLE_BYTES, KeyGroup::records);
    if (period.isPresent()) {
      records.oldestFirst(
          period.get().from().revision() + 1,
          period.get().to().revision(),
          (record, value) -> {
            String key = Prefixes.raw(record.key());
            if (key.startsWith(prefix)) {
              sums.add(key, record, false);
              keys.add(Prefixes.cut(key, prefix.length()), record, false);
            }
            return true;
          });
    }
    busiestKeys = keys.heaviestFirst().limit(SHOWN).filter(key -> key.records > 1).toList();
  }

  List<String> busiestParts() {
    return sums.parts.descending(KeyGroup::records).limit(SHOWN).map(part -> part.name).toList();
  }

  /**
   * Returns the write rates of the part that received the most bytes. Its counts and sizes are 0.
   */
  Optional<Share> fastestGrowing() {
    return sums.parts
        .descending(KeyGroup::bytes)
        .findFirst()
        .map(part -> part(new KeyGroup(part.name)));
  }

  UsageView view(KeyCount count, long revision, Instant time, long leases, List<String> notes) {
    List<KeyGroup> parts = count.parts().stream().limit(KeyCount.SHOWN_PARTS).toList();
    List<KeyGroup> written = parts.stream().map(part -> sums.parts.get(part.name)).toList();
    return new UsageView(
        revision,
        HumanText.time(time),
        Math.round(seconds),
        share(count.total(), sums.total),
        parts.stream().map(this::part).toList(),
        share(count.total().without(parts), sums.total.without(written)),
        count.namespaces().stream().map(this::namespace).toList(),
        busiestParts().stream().map(count::part).map(this::part).toList(),
        count.largestKeys().stream()
            .limit(SHOWN)
            .map(key -> new LargeKey(Prefixes.text(key.name), key.bytes))
            .toList(),
        busiestKeys.stream()
            .map(key -> new BusyKey(Prefixes.text(key.name), rate(key.records), rate(key.bytes)))
            .toList(),
        leases,
        notes);
  }

  private Share part(KeyGroup counted) {
    return share(counted, sums.parts.get(counted.name));
  }

  private Share namespace(KeyGroup counted) {
    KubernetesKey names = KubernetesKey.of("", Prefixes.text(counted.name), "");
    return share("", names, counted, sums.namespaces.get(counted.name));
  }

  private Share share(KeyGroup counted, KeyGroup written) {
    KubernetesKey names =
        KubernetesKey.ofPrefix(Prefixes.bytes(counted.name)).orElse(KubernetesKey.of("", "", ""));
    return share(Prefixes.text(counted.name), names, counted, written);
  }

  private Share share(String prefix, KubernetesKey names, KeyGroup counted, KeyGroup written) {
    return new Share(
        prefix,
        names.resource(),
        names.namespace(),
        counted.keys,
        counted.leasedKeys,
        counted.liveBytes,
        counted.bytes - counted.liveBytes,
        rate(written.bytes),
        rate(written.newKeys),
        rate(written.records));
  }

  private double rate(long amount) {
    return seconds == 0 ? 0 : Math.round(amount / seconds * 1000) / 1000.0;
  }
}
