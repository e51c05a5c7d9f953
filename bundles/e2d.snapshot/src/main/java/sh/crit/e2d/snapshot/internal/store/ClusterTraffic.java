package sh.crit.e2d.snapshot.internal.store;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;

/** Adds up the traffic between all nodes and the backup store. Thread-safe. */
public final class ClusterTraffic {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTraffic.class);

  private final StoreTraffic own;
  private final Supplier<String> name;
  private final InstantSource clock;
  private volatile Supplier<Map<String, String>> others = Map::of;

  public ClusterTraffic(BackupSettings settings, Supplier<String> name, InstantSource clock) {
    this.own =
        new StoreTraffic(
            settings.url(), settings.slot().own(settings.files().storeTraffic()), clock);
    this.name = name;
    this.clock = clock;
  }

  public StoreTraffic own() {
    return own;
  }

  /**
   * Includes the other nodes' traffic from now on.
   *
   * @param asking returns each node's {@link #answer} by node name, or an empty string for a node
   *     that has not answered
   */
  public void include(Supplier<Map<String, String>> asking) {
    others = asking;
  }

  /** Returns this node's traffic as JSON, for the other nodes. */
  public String answer() {
    return Gsons.COMPACT.toJson(own.lastDay());
  }

  /** Returns the total traffic, after asking the other nodes and waiting for their answers. */
  BackupOutlook.Traffic total() {
    Map<String, String> answers = new TreeMap<>(others.get());
    StoreTraffic.Day sum = own.lastDay();
    List<String> nodes = new ArrayList<>(List.of(name.get()));
    List<String> missing = new ArrayList<>();
    for (Map.Entry<String, String> answer : answers.entrySet()) {
      Optional<StoreTraffic.Day> day = parse(answer.getValue());
      sum = day.map(sum::plus).orElse(sum);
      (day.isPresent() ? nodes : missing).add(answer.getKey());
    }
    Instant since = clock.instant().truncatedTo(ChronoUnit.SECONDS).minusSeconds(sum.seconds());
    StoreTraffic.Count count = sum.count();
    return new BackupOutlook.Traffic(
        count.requests(),
        count.uploaded(),
        count.downloaded(),
        sum.isWhole() ? "" : since.toString(),
        nodes,
        missing);
  }

  private static Optional<StoreTraffic.Day> parse(String text) {
    try {
      return Optional.ofNullable(Gsons.COMPACT.fromJson(text, StoreTraffic.Day.class));
    } catch (RuntimeException e) {
      // Catch any runtime exception, because Gson also passes on those from record constructors.
      LOG.debug("the traffic of another node is unreadable", e);
      return Optional.empty();
    }
  }
}
