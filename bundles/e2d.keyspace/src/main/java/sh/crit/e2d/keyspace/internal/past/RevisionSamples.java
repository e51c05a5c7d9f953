package sh.crit.e2d.keyspace.internal.past;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;

/**
 * Remembers when this node saw its member at which revision, because etcd keeps no timestamps.
 * Older samples are thinned out. Thread-safe.
 */
final class RevisionSamples {
  private static final Logger LOG = LoggerFactory.getLogger(RevisionSamples.class);
  private static final int MAX = 4096;
  private static final long SAVE_MILLIS = 300_000;
  private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{13}) (\\d{13})");

  private final Path file;
  private final Deque<Sample> samples = new ArrayDeque<>();
  private String cluster = "";
  private boolean grown;
  private long saved;

  /**
   * A period during which the cluster was at one revision. Times are in epoch milliseconds.
   *
   * @param reached the time by which the cluster had reached that revision
   * @param held the last time at which the cluster still had no later revision
   */
  record Sample(long revision, long reached, long held) {}

  /** Loads the samples. A missing file is harmless: it only makes revision times less exact. */
  RevisionSamples(Path file) {
    this.file = file;
    try {
      List<String> lines = Files.readAllLines(file);
      cluster = lines.isEmpty() ? "" : lines.get(0);
      lines.stream()
          .map(LINE::matcher)
          .filter(Matcher::matches)
          .map(line ->
              new Sample(
                  Long.parseLong(line.group(1)),
                  Long.parseLong(line.group(2)),
                  Long.parseLong(line.group(3))))
          .forEach(samples::add);
    } catch (IOException e) {
      LOG.debug("the times of earlier revisions are not known: {}", FileErrors.fileAndReason(e));
    }
  }

  /**
   * Records the member's revision. Drops all samples if the cluster has changed or the revision has
   * decreased.
   */
  synchronized void add(String clusterId, long revision, Instant time) {
    long now = time.toEpochMilli();
    if (!clusterId.equals(cluster)
        || (!samples.isEmpty() && samples.getLast().revision() > revision)) {
      samples.clear();
      cluster = clusterId;
    }
    // Drop samples from the future, because the clock may have been set back.
    while (!samples.isEmpty() && samples.getLast().reached() > now) {
      samples.removeLast();
    }
    boolean same = !samples.isEmpty() && samples.getLast().revision() == revision;
    samples.add(new Sample(revision, same ? samples.removeLast().reached() : now, now));
    grown |= !same;
    if (samples.size() > MAX) {
      thin(now);
    }
    if (grown && Math.abs(now - saved) >= SAVE_MILLIS) {
      saved = now;
      save();
    }
  }

  /** Drops each sample whose two neighbours are closer together than 1 % of the sample's age. */
  private void thin(long now) {
    List<Sample> all = List.copyOf(samples);
    samples.clear();
    for (int i = 0; i < all.size(); i++) {
      if (i == 0
          || i == all.size() - 1
          || all.get(i + 1).reached() - samples.getLast().held()
              > (now - all.get(i).held()) / 100) {
        samples.add(all.get(i));
      }
    }
  }

  synchronized List<Sample> of(String clusterId) {
    return clusterId.equals(cluster) ? List.copyOf(samples) : List.of();
  }

  synchronized void save() {
    grown = false;
    if (samples.isEmpty()) {
      return;
    }
    try {
      DurableFile.replaceUnsynced(
          file,
          samples.stream()
              .map(each -> each.revision() + " " + each.reached() + " " + each.held() + "\n")
              .collect(Collectors.joining("", cluster + "\n", "")));
    } catch (IOException e) {
      LOG.debug("the times of revisions cannot be saved: {}", FileErrors.fileAndReason(e));
    }
  }
}
