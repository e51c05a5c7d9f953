package sh.crit.e2d.web.internal.alert;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.json.Gsons;

/**
 * The last alert of each topic, whichever node sent it. The alerts are kept in a file, so that they
 * are not sent again after a restart. Thread-safe.
 *
 * <p>If all nodes lose their data, they forget these alerts, and so never report them as resolved.
 */
public final class SentAlerts {
  private static final Logger LOG = LoggerFactory.getLogger(SentAlerts.class);

  /**
   * The highest plausible sequence number. No cluster reaches it, and incrementing from here does
   * not overflow.
   */
  private static final long HIGHEST = 1L << 40;

  private final Path file;
  private final Executor writer;
  private final Map<String, SentAlert> byTopic = new TreeMap<>();

  /**
   * @param writer the executor for writing the file; must run its tasks in order
   */
  public SentAlerts(Path file, Executor writer) {
    this.writer = writer;
    this.file = file;
    try {
      if (Files.exists(file)) {
        Stream.of(Gsons.COMPACT.fromJson(Files.readString(file), SentAlert[].class))
            .filter(SentAlerts::isPlausible)
            .forEach(this::keep);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} is unreadable, so an alert may be sent again: {}", file, e.toString());
    }
  }

  public synchronized List<SentAlert> all() {
    return List.copyOf(byTopic.values());
  }

  /** Returns the alert with the next sequence number of its topic. */
  SentAlert next(Alert alert) {
    return new SentAlert(last(alert.topic()).map(SentAlert::number).orElse(0L) + 1, alert);
  }

  synchronized Optional<SentAlert> last(String topic) {
    return Optional.ofNullable(byTopic.get(topic));
  }

  /** Records an alert that another node of the cluster reports, unless a later one is known. */
  public void hear(SentAlert sent) {
    if (isPlausible(sent)) {
      add(sent);
    }
  }

  private static boolean isPlausible(SentAlert sent) {
    return sent.number() > 0 && sent.number() <= HIGHEST;
  }

  /** Records an alert, unless a later one is known. */
  synchronized void add(SentAlert sent) {
    if (keep(sent)) {
      String json = Gsons.COMPACT.toJson(all());
      writer.execute(() -> save(json));
    }
  }

  private void save(String json) {
    try {
      if (Files.isDirectory(file.getParent())) {
        DurableFile.replaceUnsynced(file, json);
      }
    } catch (IOException e) {
      LOG.debug("the last alerts are not saved: {}", e.toString());
    }
  }

  private boolean keep(SentAlert sent) {
    String topic = sent.alert().topic();
    boolean known =
        List.of(Alert.CLUSTER, Alert.BACKUP, Alert.CERTIFICATE, Alert.DELETION).contains(topic);
    if (!known || last(topic).filter(last -> !sent.isAfter(last)).isPresent()) {
      return false;
    }
    // A deletion alert is never sent again from this record, so drop its text. The key names in
    // that text are then neither stored nor shared.
    byTopic.put(
        topic,
        topic.equals(Alert.DELETION)
            ? new SentAlert(sent.number(), sent.alert().withoutWords())
            : sent);
    return true;
  }
}
