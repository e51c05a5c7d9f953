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
 * Saves the state of the mass deletion detector and its findings across restarts. If the file is
 * lost, only the list of deletions is lost.
 */
final class DeletionsFile {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionsFile.class);
  private static final Gson GSON = new GsonBuilder().enableComplexMapKeySerialization().create();
  private static final int FORMAT = 1;

  private final Path file;
  private boolean failing;

  /** The content of the file. */
  static final class Content {
    int format = FORMAT;

    /** The last revision that the detector has processed; negative before the first poll. */
    long revision = -1;

    /**
     * When {@code revision} was last seen to be the newest revision, in milliseconds since 1970.
     */
    long time;

    /**
     * The first revision in which a deletion may have been mistaken for a lease expiry; 0 for none.
     */
    long inexactFrom;

    DeletionDetector detector = new DeletionDetector();

    /** The mass deletions from before the cluster's data was last replaced, newest first. */
    List<MassDeletion> replaced = List.of();

    /** Returns the mass deletions in the cluster's current data, newest first. */
    private Stream<MassDeletion> present() {
      return Stream.concat(detector.ended().stream(), detector.underWay().stream())
          .sorted(Comparator.comparingLong(each -> -each.keys().first()));
    }

    /**
     * Starts a new detector because the cluster's data was replaced, for example by a restore.
     * Detection continues after the given revision of the new data.
     */
    void replaceData(long after) {
      replaced = Stream.concat(present(), replaced.stream()).limit(DeletionDetector.KEPT).toList();
      detector = new DeletionDetector();
      revision = after;
    }

    private boolean isExact(MassDeletion deletion) {
      return inexactFrom == 0 || deletion.keys().last() < inexactFrom;
    }

    /** Returns a value that changes whenever {@link #views} does, and is cheaper to compute. */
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
          // Use the content once, so that an incomplete file fails here instead of in every poll.
          content.detector.settle();
          LOG.debug("{} mass deletions are known", content.views().size());
          return content;
        }
      }
    } catch (IOException | RuntimeException e) {
      // Log only the exception's class, because the parser's message may contain key names.
      LOG.warn(
          "{} is unreadable, so earlier mass deletions are not listed: {}",
          file,
          e.getClass().getSimpleName());
    }
    return new Content();
  }

  void write(Content content) {
    try {
      // Do not recreate a data directory that was removed.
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
