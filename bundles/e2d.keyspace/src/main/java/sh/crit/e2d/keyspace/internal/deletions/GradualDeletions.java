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
 * Follows keys that are deleted one by one. A key counts in each of its scopes. A scope has a mass
 * deletion when it loses many more keys than it gains, and of scopes that overlap, only the one
 * that explains the most is reported.
 */
final class GradualDeletions {
  private static final int MAX_SCOPES = 1024;
  private static final int MAX_OVERLAPS = 32;

  /** This many keys come and go by chance. */
  private static final int STRAYS = 10;

  /** With equal weights, the swings of a steady churn would add up to a mass sooner or later. */
  private static final int WEIGHT_OF_CREATION = 2;

  /** The scope that has not lost a key for the longest time comes first. */
  private final Map<DeletionScope, Decline> declines = new LinkedHashMap<>();

  private static final class Decline {
    DeletionScope scope;
    DeletedKeys keys;

    /** The deletions less the weighted creations. */
    long balance;

    /** By how much the scope had recently grown when the decline began. */
    long backlog;

    /** How many of the keys were part of a backlog in their own directory. */
    long young;

    /** The most by which the balance has exceeded the backlog. */
    long loss;

    /** The keys up to that moment, without the churn that followed. */
    DeletedKeys lost;

    /** How many of the keys have also counted in each wider scope. */
    final Map<DeletionScope, Long> overlaps = new HashMap<>();

    boolean isMass() {
      return loss >= DeletedKeys.MANY;
    }

    long sharedWith(Decline other) {
      return overlaps.getOrDefault(other.scope, 0L) + other.overlaps.getOrDefault(scope, 0L);
    }

    /** A few strays beside a directory do not make its parent the better answer. */
    long rank() {
      return loss + (scope.isPrefix() ? (long) STRAYS * overlaps.size() : 0);
    }

    /** Strays are forgotten soon, or they would date the next mass deletion too early. */
    boolean isOver(long now) {
      if (isMass()) {
        return lost.isOlderThan(DeletedKeys.PAUSE, now);
      }
      return balance <= 0
          || keys.isOlderThan(balance < STRAYS ? Duration.ZERO : DeletedKeys.PAUSE, now);
    }

    MassDeletion result() {
      String directory = KeyPaths.directory(lost.prefix());
      boolean oneDirectory =
          scope.isPrefix()
              || KubernetesKey.ofPrefix(KeyPaths.bytes(directory))
                  .filter(objects -> !objects.namespace().isEmpty())
                  .isPresent();
      String prefix = directory.isEmpty() ? lost.prefix() : directory;
      return new MassDeletion(oneDirectory ? DeletionScope.prefix(prefix) : scope, lost);
    }
  }

  void created(List<DeletionScope> scopes, Consumer<MassDeletion> ended) {
    for (DeletionScope scope : scopes) {
      Decline decline = declines.get(scope);
      if (decline != null) {
        decline.balance -= WEIGHT_OF_CREATION;
        if (decline.balance <= -STRAYS) {
          end(List.of(decline), ended);
        }
      }
    }
  }

  /** Takes one key, or a range of objects, with its scopes, the widest first. */
  void deleted(
      DeletedKeys key,
      List<DeletionScope> scopes,
      RecentCreations recent,
      Consumer<MassDeletion> ended) {
    List<DeletionScope> wider = new ArrayList<>();
    for (DeletionScope scope : scopes) {
      Decline decline = count(key, scope, recent);
      for (DeletionScope other : wider) {
        if (decline.overlaps.size() < MAX_OVERLAPS || decline.overlaps.containsKey(other)) {
          decline.overlaps.merge(other, key.count(), Long::sum);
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
      decline.backlog = scope.isPrefix() ? recent.in(scope.name()) : 0;
    } else {
      decline.keys = decline.keys.plus(key);
    }
    declines.put(decline.scope, decline);
    decline.balance += key.count();
    decline.young += scope.isPrefix() && recent.in(KeyPaths.directory(key.prefix())) > 0 ? 1 : 0;
    long loss = decline.balance - Math.max(decline.backlog, decline.young);
    if (loss >= decline.loss) {
      decline.loss = loss;
      decline.lost = decline.keys;
    }
    return decline;
  }

  void settle(long now, Consumer<MassDeletion> ended) {
    end(declines.values().stream().filter(decline -> decline.isOver(now)).toList(), ended);
  }

  /** A reported decline takes those along that it explains, or they would be reported next. */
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

  private List<Decline> reported() {
    Comparator<Decline> best = Comparator.comparingLong(Decline::rank).reversed();
    List<Decline> reported = new ArrayList<>();
    for (Decline each : declines.values().stream().filter(Decline::isMass).sorted(best).toList()) {
      if (each.loss - reported.stream().mapToLong(each::sharedWith).sum() >= DeletedKeys.MANY) {
        reported.add(each);
      }
    }
    return reported;
  }

  Stream<MassDeletion> underWay() {
    return reported().stream().map(Decline::result);
  }
}
