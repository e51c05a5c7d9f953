package sh.crit.e2d.snapshot.internal.assembly;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.owner.PairedOwnership;
import sh.crit.e2d.snapshot.internal.restore.PairedOffers;
import sh.crit.e2d.snapshot.internal.service.PairedSnapshots;
import sh.crit.e2d.snapshot.internal.store.BothStores;
import sh.crit.e2d.snapshot.internal.store.StoreLane;

/** The services that the rest of e2d uses, for a node with one store or with two. */
public record StoreServices(Snapshots snapshots, Backups backups, StoreOwnership ownership) {
  /**
   * Combines the stores.
   *
   * @param stores the first store, and perhaps a second
   * @param threads runs the calls that go to both stores
   * @param clock a monotonic clock
   */
  public static StoreServices of(
      List<BackupNode> stores, ExecutorService threads, Supplier<Duration> clock) {
    BackupNode first = stores.getFirst();
    if (stores.size() == 1) {
      return new StoreServices(first.service(), first.backups(), first.ownership());
    }
    BackupNode second = stores.getLast();
    List<String> urls = stores.stream().map(BackupNode::url).toList();
    PairedOwnership ownership =
        new PairedOwnership(
            stores.stream().map(BackupNode::ownership).toList(), urls, threads, clock);
    List<PairedOffers.Source> sources =
        Stream.of(0, 1)
            .map(i ->
                new PairedOffers.Source(
                    stores.get(i).offers(),
                    stores.get(i).backups(),
                    () -> ownership.refusal(i),
                    stores.get(i)::isOfOtherPair,
                    new StoreLane<>(urls.get(i), threads, clock, stores.get(i).offers()::progress)))
            .toList();
    BothStores both = new BothStores(threads);
    PairedOffers offers = new PairedOffers(sources, both, clock);
    return new StoreServices(
        new PairedSnapshots(first.service(), second.service(), offers, both, second::isOfOtherPair),
        offers,
        ownership);
  }
}
