package sh.crit.e2d.db.serial;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records what transactions have read and written, and checks whether some serial order explains
 * it.
 *
 * <p>Every row counts its versions, and a writer reads what it replaces. So the order of the
 * writers of each row is known, and with it every dependency: the writer of a version comes before
 * its readers, and these come before the writer of the next version. Transactions are serializable
 * if and only if these dependencies have no cycle.
 */
public final class History {
  /** A version of a row; 0 is before the first. */
  public record Version(String row, long number) {}

  /** A transaction that was committed. */
  public record Done(String name, Set<Version> read, Set<Version> wrote) {}

  private final ConcurrentLinkedQueue<Done> all = new ConcurrentLinkedQueue<>();

  /** Adds a transaction. */
  public void add(Done done) {
    all.add(done);
  }

  /**
   * Adds the transactions with an unknown outcome that the rows show to have been applied, because
   * nobody else has written one of their versions.
   *
   * @param last the last version of each row
   */
  public void settle(Collection<Done> open, Map<String, Long> last) {
    Set<Version> known = new HashSet<>();
    all.forEach(done -> known.addAll(done.wrote()));
    for (Done done : open) {
      boolean applied =
          done.wrote().stream()
              .allMatch(version ->
                  !known.contains(version)
                      && last.getOrDefault(version.row(), 0L) >= version.number());
      if (applied) {
        known.addAll(done.wrote());
        all.add(done);
      }
    }
  }

  /** Returns how many of them have written a row. */
  public long writers(String row) {
    return all.stream()
        .filter(done -> done.wrote().stream().anyMatch(version -> version.row().equals(row)))
        .count();
  }

  /** Returns the number of transactions. */
  public int size() {
    return all.size();
  }

  /** Describes a violation of serializability, empty if there is none. */
  public List<String> contradictions() {
    List<String> found = new ArrayList<>();
    Map<Version, Done> writers = new HashMap<>();
    for (Done done : all) {
      for (Version version : done.wrote()) {
        Done other = writers.put(version, done);
        if (other != null) {
          found.add(version + " was written by " + other.name() + " and " + done.name());
        }
      }
    }
    Map<Done, Set<Done>> before = new HashMap<>();
    for (Done done : all) {
      for (Version version : done.read()) {
        Done writer = writers.get(version);
        if (version.number() > 0 && writer == null) {
          found.add(version + " was read by " + done.name() + " and written by nobody");
        }
        edge(before, writer, done);
        edge(before, done, writers.get(new Version(version.row(), version.number() + 1)));
      }
    }
    if (!acyclic(before)) {
      found.add("a cycle among " + before.size() + " transactions");
    }
    return found;
  }

  private static void edge(Map<Done, Set<Done>> before, Done first, Done second) {
    if (first != null && second != null && !first.equals(second)) {
      before.computeIfAbsent(first, key -> new HashSet<>()).add(second);
    }
  }

  private boolean acyclic(Map<Done, Set<Done>> before) {
    Map<Done, Integer> waitingFor = new HashMap<>();
    before.values().forEach(after -> after.forEach(one -> waitingFor.merge(one, 1, Integer::sum)));
    Deque<Done> free = new ArrayDeque<>();
    all.stream().filter(done -> !waitingFor.containsKey(done)).forEach(free::add);
    int ordered = 0;
    while (!free.isEmpty()) {
      Done done = free.pop();
      ordered++;
      for (Done next : before.getOrDefault(done, Set.of())) {
        if (waitingFor.merge(next, -1, Integer::sum) == 0) {
          free.add(next);
        }
      }
    }
    return ordered == all.size();
  }
}
