package sh.crit.e2d.web.internal.alert;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.files.DurableFile;

/**
 * The last alert of each topic, whichever node sent it. Kept in a file, so a restart repeats none.
 * Any thread.
 */
public final class SentAlerts {
  private static final Logger LOG = LoggerFactory.getLogger(SentAlerts.class);
  private static final Gson GSON = new Gson();

  private final Path file;
  private final Map<String, SentAlert> byTopic = new TreeMap<>();

  public SentAlerts(Path file) {
    this.file = file;
    try {
      if (Files.exists(file)) {
        Stream.of(GSON.fromJson(Files.readString(file), SentAlert[].class)).forEach(this::keep);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} is unreadable, so an alert may be sent again: {}", file, e.toString());
    }
  }

  public synchronized List<SentAlert> all() {
    return List.copyOf(byTopic.values());
  }

  synchronized Optional<SentAlert> last(String topic) {
    return Optional.ofNullable(byTopic.get(topic));
  }

  /** Takes note of an alert, unless a later one is known. */
  public synchronized void add(SentAlert sent) {
    try {
      if (keep(sent) && Files.isDirectory(file.getParent())) {
        DurableFile.replaceUnsynced(file, GSON.toJson(all()));
      }
    } catch (IOException e) {
      LOG.debug("the last alerts are not saved: {}", e.toString());
    }
  }

  private boolean keep(SentAlert sent) {
    String topic = sent.alert().topic();
    boolean known = topic.equals(Alert.CLUSTER) || topic.equals(Alert.BACKUP);
    if (!known || last(topic).filter(last -> !sent.isAfter(last)).isPresent()) {
      return false;
    }
    byTopic.put(topic, sent);
    return true;
  }
}
