package sh.crit.e2d.itests.appliance;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What an {@link Application} went through in one period. Times are of {@link System#nanoTime}. */
final class Disturbance {
  private static final String FORMAT = "%-14s %4s %7s %7s %7s %8s %9s %7s %7s %9s %9s %6s";
  private static final long SECOND = 1_000_000_000;

  static final String HEADING =
      String.format(
          FORMAT,
          "",
          "s",
          "writes",
          "median",
          "99 %",
          "slowest",
          "over 1 s",
          "failed",
          "dropped",
          "watch ms",
          "lease ms",
          "terms");

  /** A write; its failure is empty if it succeeded. */
  private record Write(long begin, long nanos, String failure) {
    boolean wasOpenAt(long time) {
      return time - begin >= 0 && time - begin <= nanos;
    }
  }

  private final long begin = System.nanoTime();
  private final List<Write> writes = new ArrayList<>();
  private final List<Long> handOvers = new ArrayList<>();
  private long term;
  private long watchNanos;
  private long leaseNanos;

  Disturbance(long term) {
    this.term = term;
  }

  synchronized Disturbance next() {
    return new Disturbance(term);
  }

  synchronized void written(long sent, long inTerm) {
    writes.add(new Write(sent, System.nanoTime() - sent, ""));
    reachable(inTerm);
  }

  synchronized void failed(long sent, String why) {
    writes.add(new Write(sent, System.nanoTime() - sent, why));
  }

  synchronized void renewed(long before, long inTerm) {
    leaseNanos = Math.max(leaseNanos, System.nanoTime() - before);
    reachable(inTerm);
  }

  private void reachable(long inTerm) {
    for (; term < inTerm; term++) {
      handOvers.add(System.nanoTime());
    }
  }

  synchronized void watched(long sent) {
    watchNanos = Math.max(watchNanos, System.nanoTime() - sent);
  }

  /** How often another member became the leader. */
  synchronized int handOvers() {
    return handOvers.size();
  }

  /** A leader that hands over drops what followers send it, and they time out after 7 s. */
  private boolean isDropped(Write write) {
    return !write.failure().isEmpty()
        && handOvers.stream().anyMatch(at -> Math.abs(at - write.begin()) < 2 * SECOND);
  }

  private List<Write> undropped() {
    return writes.stream().filter(write -> !isDropped(write)).toList();
  }

  /** The writes that failed, except those that etcd dropped in a hand-over. */
  synchronized List<String> failures() {
    return undropped().stream().map(Write::failure).filter(why -> !why.isEmpty()).toList();
  }

  /** As {@link #failures}, but a write may also have waited for a hand-over of any length. */
  synchronized List<String> failuresWithoutHandOver() {
    return undropped().stream()
        .filter(write -> handOvers.stream().noneMatch(write::wasOpenAt))
        .map(Write::failure)
        .filter(why -> !why.isEmpty())
        .toList();
  }

  /** How many writes took over a second, with the same exception. */
  synchronized long slow() {
    return undropped().stream().filter(write -> write.nanos() > SECOND).count();
  }

  /** One line below {@link #HEADING}. */
  synchronized String line(String name) {
    List<Long> nanos = undropped().stream().map(Write::nanos).sorted().toList();
    return String.format(
        FORMAT,
        name,
        (System.nanoTime() - begin) / SECOND,
        writes.size(),
        millis(nanos, 0.5),
        millis(nanos, 0.99),
        millis(nanos, 1),
        slow(),
        failures().size(),
        writes.size() - nanos.size(),
        watchNanos / 1_000_000,
        leaseNanos / 1_000_000,
        handOvers());
  }

  private static String millis(List<Long> sorted, double share) {
    return sorted.isEmpty()
        ? "-"
        : String.format(Locale.ROOT, "%.1f", sorted.get((int) ((sorted.size() - 1) * share)) / 1e6);
  }
}
