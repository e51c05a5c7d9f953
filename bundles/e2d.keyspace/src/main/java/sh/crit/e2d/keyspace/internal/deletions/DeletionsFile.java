package sh.crit.e2d.keyspace.internal.deletions;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.keyspace.MassDeletionView;

/**
 * Keeps the detector with its findings across restarts. A file that is lost costs only the list.
 */
final class DeletionsFile {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionsFile.class);
  private static final Gson GSON = new GsonBuilder().enableComplexMapKeySerialization().create();
  private static final int FORMAT = 1;

  private final Path file;
  private boolean failing;

  /** What is saved. */
  static final class Content {
    int format = FORMAT;

    /** The last revision that the detector has; negative before the first look. */
    long revision = -1;

    /** When that revision was last seen to be the newest, in milliseconds since 1970. */
    long time;

    /** The first revision of which a deletion may have been taken for an expiry; 0 for none. */
    long inexactFrom;

    DeletionDetector detector = new DeletionDetector();

    /** The deletions in data that the cluster has replaced since, the newest first. */
    List<MassDeletion> replaced = List.of();

    /** The deletions in the present data, the newest first. */
    private Stream<MassDeletion> present() {
      return Stream.concat(detector.ended().stream(), detector.underWay().stream())
          .sorted(Comparator.comparingLong(each -> -each.keys().first()));
    }

    /** Continues in other data, after this revision of it. */
    void replaceData(long after) {
      replaced = Stream.concat(present(), replaced.stream()).limit(DeletionDetector.KEPT).toList();
      detector = new DeletionDetector();
      revision = after;
    }

    private boolean isExact(MassDeletion deletion) {
      return inexactFrom == 0 || deletion.keys().last() < inexactFrom;
    }

    /** Differs whenever {@link #views} does, and is cheaper. */
    List<List<MassDeletion>> findings() {
      return List.of(detector.underWay(), detector.ended(), replaced);
    }

    List<MassDeletionView> views() {
      List<MassDeletion> ended = detector.ended();
      return Stream.concat(
              present().map(each -> each.view(ended.contains(each), true, isExact(each))),
              replaced.stream().map(each -> each.view(true, false, isExact(each))))
          .limit(DeletionDetector.KEPT)
          .toList();
    }
  }

  DeletionsFile(Path file) {
    this.file = file;
  }

  Content read() {
    try {
      if (Files.exists(file)) {
        Content content = GSON.fromJson(Files.readString(file), Content.class);
        if (content.format == FORMAT) {
          // Content with missing parts fails here instead of in every round.
          content.detector.settle();
          LOG.debug("{} mass deletions are known", content.views().size());
          return content;
        }
      }
    } catch (IOException | RuntimeException e) {
      // The parser's message may name keys.
      LOG.warn(
          "{} is unreadable, so earlier mass deletions are not listed: {}",
          file,
          e.getClass().getSimpleName());
    }
    return new Content();
  }

  void write(Content content) {
    try {
      // A data directory that was taken away must not come back as an empty one.
      if (Files.isDirectory(file.getParent())) {
        DurableFile.replace(file, GSON.toJson(content));
      }
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("the list of mass deletions is not saved: {}", e.toString());
      }
      failing = true;
    }
  }
}
