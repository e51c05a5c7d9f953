package sh.crit.e2d.itests.harness.history;

import io.etcd.jetcd.api.ResponseHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Records the clients' answers, and finds contradictions. Safe for several threads.
 *
 * <p>Every key is written once. The answers are ordered by time: if a request began after another
 * answer had arrived, its own answer must not have a smaller revision, and for a write it must have
 * a greater one. No two writes have the same revision; otherwise there are two clusters.
 */
public final class History {
  private final LongSupplier nanos;
  private final List<Ack> acks = new ArrayList<>();
  private final List<Ack> before = new ArrayList<>();
  private final Set<Long> revisions = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private boolean restoreExpected;
  private long keys;
  private long written;
  private long clusterId;
  private long highest;
  private long unknown;
  private long reads;
  private long givenUp;
  private long lastAckNanos;
  private long longestGapNanos;

  /** Creates an empty history, which measures its gaps in real time. */
  public History() {
    this(System::nanoTime);
  }

  History(LongSupplier nanos) {
    this.nanos = nanos;
    this.lastAckNanos = nanos.getAsLong();
  }

  /** Returns the highest revision of any answer so far; called before a request. */
  synchronized long highest() {
    return highest;
  }

  /** Returns a number that no key has had. */
  synchronized long nextKey() {
    return keys++;
  }

  /** Records an acknowledged write. */
  synchronized void written(String key, ResponseHeader header, long highestBefore) {
    noticeRestore(header);
    if (header.getRevision() <= highestBefore) {
      violate(key + " got revision " + header.getRevision() + " after one of " + highestBefore);
    } else if (revisions.contains(header.getRevision())) {
      violate(key + " got revision " + header.getRevision() + ", which another write has");
    }
    revisions.add(header.getRevision());
    take(header);
    acks.add(new Ack(key, header.getRevision()));
    written++;
    long now = nanos.getAsLong();
    longestGapNanos = Math.max(longestGapNanos, now - lastAckNanos);
    lastAckNanos = now;
  }

  /** Records a write without an answer: it may have been applied, or may still be. */
  synchronized void unanswered() {
    unknown++;
  }

  /** Records an answered linearizable read of a key that was acknowledged before the read began. */
  synchronized void read(
      Ack expected, Optional<Long> found, ResponseHeader header, long highestBefore) {
    reads++;
    noticeRestore(header);
    if (header.getRevision() < highestBefore) {
      violate("a read saw revision " + header.getRevision() + " after one of " + highestBefore);
    }
    if (found.filter(r -> r == expected.revision()).isEmpty() && !before.contains(expected)) {
      violate(
          "%s was acknowledged at revision %d, but a later read found %s"
              .formatted(
                  expected.key(), expected.revision(), found.map(r -> "" + r).orElse("nothing")));
    }
    take(header);
  }

  /**
   * Allows one other cluster to take the place of this one, with higher revisions. Earlier writes
   * are then not checked until {@link #resume}.
   */
  public synchronized void expectRestore() {
    restoreExpected = true;
  }

  private void noticeRestore(ResponseHeader header) {
    if (restoreExpected && header.getClusterId() != clusterId) {
      restoreExpected = false;
      clusterId = header.getClusterId();
      before.addAll(acks);
      acks.clear();
    }
  }

  private void take(ResponseHeader header) {
    if (clusterId == 0) {
      clusterId = header.getClusterId();
    }
    if (clusterId != header.getClusterId()) {
      violate("a second cluster: " + Long.toHexString(header.getClusterId()));
    }
    highest = Math.max(highest, header.getRevision());
  }

  /** Records a violation, which fails the run. */
  public synchronized void violate(String what) {
    violations.add(what);
  }

  /**
   * Records that the data of a majority is lost while no etcd runs: later answers may come from an
   * older copy. Earlier writes are not checked until {@link #resume}.
   */
  public synchronized void interrupt() {
    before.addAll(acks);
    acks.clear();
    revisions.clear();
    highest = 0;
  }

  /**
   * Records that the cluster continued with a copy. A log ends at one position: the copy has all
   * earlier writes up to some revision, and later writes follow it.
   *
   * @param held the revisions of all existing keys
   * @param safe how many of the first acknowledged writes that copy certainly had
   */
  synchronized void resume(Map<String, Long> held, long safe) {
    long last = before.stream().filter(a -> isIn(held, a)).mapToLong(Ack::revision).max().orElse(0);
    acks.stream()
        .filter(a -> a.revision() <= last)
        .forEach(a -> violate(a.key() + " got revision " + a.revision() + " after one of " + last));
    for (int i = 0; i < before.size(); i++) {
      Ack ack = before.get(i);
      if (isIn(held, ack)) {
        acks.add(ack);
        revisions.add(ack.revision());
      } else if (i < safe || ack.revision() <= last || held.containsKey(ack.key())) {
        violate(
            "%s of revision %d is missing or changed, but the copy reached at least revision %d"
                .formatted(ack.key(), ack.revision(), last));
      } else {
        givenUp++;
      }
    }
    before.clear();
    restoreExpected = false;
  }

  private static boolean isIn(Map<String, Long> held, Ack ack) {
    return Long.valueOf(ack.revision()).equals(held.get(ack.key()));
  }

  synchronized Optional<Ack> any(Random random) {
    return acks.isEmpty() ? Optional.empty() : Optional.of(acks.get(random.nextInt(acks.size())));
  }

  synchronized List<Ack> acks() {
    return List.copyOf(acks);
  }

  /** Returns the longest time without an acknowledged write since the last call. */
  public synchronized Duration longestGap() {
    long gap = Math.max(longestGapNanos, nanos.getAsLong() - lastAckNanos);
    longestGapNanos = 0;
    return Duration.ofNanos(gap);
  }

  /** Returns the number of all acknowledged writes, including those that a loss has taken. */
  public synchronized long written() {
    return written;
  }

  public synchronized long acknowledged() {
    return acks.size();
  }

  /** Returns how many acknowledged writes only existed on lost disks, over all losses of data. */
  public synchronized long givenUp() {
    return givenUp;
  }

  public synchronized long withoutAnswer() {
    return unknown;
  }

  public synchronized long readsChecked() {
    return reads;
  }

  /** Returns the revision of the write that was acknowledged last, or 0. */
  public synchronized long lastWritten() {
    return acks.isEmpty() ? 0 : acks.get(acks.size() - 1).revision();
  }

  /** Returns the violations; empty if there are none. */
  public synchronized List<String> violations() {
    return List.copyOf(violations);
  }
}
