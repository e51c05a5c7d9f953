package sh.crit.e2d.keyspace.internal.deletions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;

/**
 * Finds mass deletions among keys that are deleted one by one.
 *
 * <p>A key belongs to several scopes, such as its prefixes, its namespace and its resource. Each
 * scope that loses keys has a {@link Decline}, which is a mass deletion once the scope has lost
 * many more keys than it has gained. So one deleted namespace causes several declines of the same
 * keys. Only the one with the most keys is reported, and another only if it has many additional
 * keys.
 */
final class GradualDeletions {
  private static final int MAX_SCOPES = 1024;
  private static final int MAX_OVERLAPS = 32;

  /** A change of up to about this many keys is treated as random fluctuation. */
  private static final int NOISE = 10;

  /**
   * One creation offsets this many deletions. With equal weights, the random swings of steady churn
   * would eventually look like a mass deletion.
   */
  private static final int WEIGHT_OF_CREATION = 2;

  /** The declines by scope, ordered by their last deletion, oldest first. */
  private final Map<DeletionScope, Decline> declines = new LinkedHashMap<>();

  /** The deletions in one scope since it began to shrink. */
  private static final class Decline {
    DeletionScope scope;
    DeletedKeys keys;

    /** The deletions minus the weighted creations. */
    long balance;

    /**
     * How many keys the scope had recently gained when the decline began. They are not counted as
     * lost, because a queue that fills and drains again has lost nothing.
     */
    long recentGrowth;

    /** How many of the deleted keys were in a directory that had recently grown. */
    long recentlyCreated;

    /** The highest balance so far, minus the keys that recent growth accounts for. */
    long peakLoss;

    /** The keys that were deleted up to the peak loss. Later deletions are ordinary churn. */
    DeletedKeys keysAtPeak;

    /** For each wider scope, how many of this decline's keys were also counted there. */
    final Map<DeletionScope, Long> sharedKeys = new HashMap<>();

    boolean isMass() {
      return peakLoss >= DeletedKeys.MANY;
    }

    long sharedWith(Decline other) {
      return sharedKeys.getOrDefault(other.scope, 0L) + other.sharedKeys.getOrDefault(scope, 0L);
    }

    /**
     * Ranks declines by their peak loss. A deeper prefix gets a bonus, so that its parent does not
     * outrank it because of a few unrelated keys.
     */
    long rank() {
      return peakLoss + (scope.isPrefix() ? (long) NOISE * sharedKeys.size() : 0);
    }

    /**
     * Whether the decline has ended. A very small decline ends without waiting for a pause, because
     * otherwise it would be taken for the beginning of the next mass deletion.
     */
    boolean isOver(long now) {
      if (isMass()) {
        return keysAtPeak.isOlderThan(DeletedKeys.PAUSE, now);
      }
      return balance <= 0
          || keys.isOlderThan(balance < NOISE ? Duration.ZERO : DeletedKeys.PAUSE, now);
    }

    MassDeletion result() {
      String directory = KeyPaths.directory(keysAtPeak.prefix());
      boolean oneDirectory =
          scope.isPrefix()
              || KubernetesKey.ofPrefix(KeyPaths.bytes(directory))
                  .filter(objects -> !objects.namespace().isEmpty())
                  .isPresent();
      String prefix = directory.isEmpty() ? keysAtPeak.prefix() : directory;
      return new MassDeletion(oneDirectory ? DeletionScope.prefix(prefix) : scope, keysAtPeak);
    }
  }

  void created(List<DeletionScope> scopes, Consumer<MassDeletion> ended) {
    for (DeletionScope scope : scopes) {
      Decline decline = declines.get(scope);
      if (decline != null) {
        decline.balance -= WEIGHT_OF_CREATION;
        if (decline.balance <= -NOISE) {
          end(List.of(decline), ended);
        }
      }
    }
  }

  /** Counts a deleted key, or a deleted range of objects, in each scope (given widest first). */
  void deleted(
      DeletedKeys key,
      List<DeletionScope> scopes,
      RecentCreations recent,
      Consumer<MassDeletion> ended) {
    List<DeletionScope> wider = new ArrayList<>();
    for (DeletionScope scope : scopes) {
      Decline decline = count(key, scope, recent);
      for (DeletionScope other : wider) {
        if (decline.sharedKeys.size() < MAX_OVERLAPS || decline.sharedKeys.containsKey(other)) {
          decline.sharedKeys.merge(other, key.count(), Long::sum);
        }
      }
      wider.add(decline.scope);
    }
    while (declines.size() > MAX_SCOPES) {
      end(List.of(declines.values().iterator().next()), ended);
    }
  }

  private Decline count(DeletedKeys key, DeletionScope scope, RecentCreations recent) {
    Decline decline = declines.remove(scope);
    if (decline == null) {
      decline = new Decline();
      decline.scope = scope;
      decline.keys = key;
      decline.recentGrowth = scope.isPrefix() ? recent.in(scope.name()) : 0;
    } else {
      decline.keys = decline.keys.plus(key);
    }
    declines.put(decline.scope, decline);
    decline.balance += key.count();
    decline.recentlyCreated +=
        scope.isPrefix() && recent.in(KeyPaths.directory(key.prefix())) > 0 ? 1 : 0;
    long net = decline.balance - Math.max(decline.recentGrowth, decline.recentlyCreated);
    if (net >= decline.peakLoss) {
      decline.peakLoss = net;
      decline.keysAtPeak = decline.keys;
    }
    return decline;
  }

  void settle(long now, Consumer<MassDeletion> ended) {
    end(declines.values().stream().filter(decline -> decline.isOver(now)).toList(), ended);
  }

  /**
   * Removes these declines, and reports those that are the best description of a mass deletion.
   * Other declines of the same keys are removed with them, so that no deletion is reported twice.
   */
  private void end(List<Decline> over, Consumer<MassDeletion> ended) {
    List<Decline> reported = over.stream().anyMatch(Decline::isMass) ? reported() : List.of();
    for (Decline decline : over) {
      declines.remove(decline.scope);
      if (reported.contains(decline)) {
        ended.accept(decline.result());
        declines
            .values()
            .removeIf(other -> other.sharedWith(decline) > 0 && !reported.contains(other));
      }
    }
  }

  /**
   * Returns the declines to report as mass deletions, highest rank first. A decline is left out
   * unless it has many keys that the higher-ranked ones do not cover.
   */
  private List<Decline> reported() {
    Comparator<Decline> best = Comparator.comparingLong(Decline::rank).reversed();
    List<Decline> reported = new ArrayList<>();
    for (Decline each : declines.values().stream().filter(Decline::isMass).sorted(best).toList()) {
      if (each.peakLoss - reported.stream().mapToLong(each::sharedWith).sum() >= DeletedKeys.MANY) {
        reported.add(each);
      }
    }
    return reported;
  }

  Stream<MassDeletion> underWay() {
    return reported().stream().map(Decline::result);
  }
}
