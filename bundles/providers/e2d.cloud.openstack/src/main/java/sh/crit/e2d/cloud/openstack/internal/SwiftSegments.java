package sh.crit.e2d.cloud.openstack.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * The segments of one upload of a Swift static large object. They are stored in the object's
 * container, as {@code .segments/KEY/UPLOAD/NUMBER}, and no other object shares them. A metadata
 * header of the object identifies them.
 *
 * @param count the number of segments with data
 * @param groups the number of nested manifests, which are numbered after the data segments
 */
record SwiftSegments(String key, String upload, int count, int groups) {
  static final String HEADER = "X-Object-Meta-E2d-Segments";

  private static final Logger LOG = LoggerFactory.getLogger(SwiftSegments.class);
  private static final String FOLDER = ".segments/";
  private static final Pattern VALUE = Pattern.compile("([0-9a-f-]{36}) ([0-9]{1,6}) ([0-9]{1,4})");
  private static final Pattern NAME = Pattern.compile("\\.segments/(.+)/([0-9a-f-]{36})/[0-9]+");
  private static final Duration ABANDONED = Duration.ofDays(1);

  /**
   * Returns an object's segments. Empty if the object is not a large object, or was written by
   * another application, whose segments e2d never deletes.
   */
  static Optional<SwiftSegments> of(String key, Reply head) {
    Matcher value = VALUE.matcher(head.header(HEADER).orElse(""));
    if (!isLarge(head) || !value.matches()) {
      return Optional.empty();
    }
    int count = Integer.parseInt(value.group(2));
    return Optional.of(
        new SwiftSegments(key, value.group(1), count, Integer.parseInt(value.group(3))));
  }

  static boolean isLarge(Reply head) {
    return head.header("X-Static-Large-Object").orElse("").equalsIgnoreCase("true");
  }

  String header() {
    return upload + " " + count + " " + groups;
  }

  String name(int number) {
    return String.format(Locale.ROOT, "%s%s/%s/%06d", FOLDER, key, upload, number);
  }

  List<String> names() {
    return IntStream.range(0, count + groups).mapToObj(this::name).toList();
  }

  /** Deletes the segments after their object is gone. On failure, {@link #sweep} does so later. */
  void discard(SwiftStore store) {
    try {
      for (String name : names()) {
        store.erase(name);
      }
    } catch (E2dException e) {
      LOG.warn("segments of an old object cannot be deleted yet: {}", e.getMessage());
    }
  }

  /**
   * Deletes unused segments that are over a day old, such as those left by a killed process.
   *
   * @param now the current time according to the Swift server's clock
   */
  static void sweep(SwiftStore store, Instant now) throws E2dException {
    Map<SwiftSegments, List<StoredObject>> uploads = new LinkedHashMap<>();
    for (StoredObject each : store.search(FOLDER + store.place().folder())) {
      Matcher name = NAME.matcher(each.name());
      if (name.matches()) {
        SwiftSegments of = new SwiftSegments(name.group(1), name.group(2), 0, 0);
        uploads.computeIfAbsent(of, any -> new ArrayList<>()).add(each);
      }
    }
    Instant limit = now.minus(ABANDONED);
    for (Map.Entry<SwiftSegments, List<StoredObject>> upload : uploads.entrySet()) {
      boolean old = upload.getValue().stream().allMatch(each -> each.modified().isBefore(limit));
      if (old && upload.getKey().isUnused(store)) {
        for (StoredObject each : upload.getValue()) {
          store.erase(each.name());
        }
      }
    }
  }

  /**
   * Whether no object uses these segments. A HEAD request may miss an object while its servers are
   * down, so the container listing must confirm its absence. A large object without e2d's metadata
   * header is assumed to use the segments, because a POST to an object removes that header.
   */
  private boolean isUnused(SwiftStore store) throws E2dException {
    Optional<SwiftStore.Head> head = store.head(key);
    return head.isEmpty()
        ? store.search(key).stream().noneMatch(each -> each.name().equals(key))
        : head.get()
            .segments()
            .map(used -> !used.upload.equals(upload))
            .orElse(!head.get().large());
  }
}
