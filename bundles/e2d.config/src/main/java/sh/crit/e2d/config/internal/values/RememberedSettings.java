package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.Setting;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Remembers some configuration values across restarts, because falling back to their defaults would
 * make the node less safe. A remembered value is added to the draft (the unparsed configuration)
 * like a configured one, so it is validated and its origin is shown.
 */
public record RememberedSettings(NodeMemory memory) {
  /** The keys that keep their last value when they are removed from the configuration. */
  public static final List<Key<?>> KEYS =
      List.of(
          Keys.CLUSTER_SIZE, Keys.SNAPSHOT_FILE, Keys.SNAPSHOT_SECONDARY, Keys.SNAPSHOT_ENCRYPTION);

  /**
   * The keys that identify the backup stores. They are remembered together, because an S3 URL
   * without its settings would point to another server.
   */
  private static final List<Key<?>> OF_STORE =
      Stream.concat(
              Stream.of(Keys.SNAPSHOT_FILE, Keys.SNAPSHOT_SECONDARY), BackupUrl.S3_KEYS.stream())
          .toList();

  /** Adds the remembered values of the keys that the draft lacks. */
  void offer(Draft draft) {
    memory.size().recall().ifPresent(size -> offer(draft, Keys.CLUSTER_SIZE, size));
    memory.store().recall().ifPresent(lines -> offerStores(draft, lines));
    boolean hasStore = isSet(draft, Keys.SNAPSHOT_FILE) && !isOff(draft);
    if (hasStore && memory.encryption().recall().isPresent()) {
      offer(draft, Keys.SNAPSHOT_ENCRYPTION, "true");
    }
  }

  /**
   * Adds the URLs that the draft lacks, and their S3 settings. If {@code snapshot.file} is set and
   * uses those settings, the draft alone decides them.
   */
  private static void offerStores(Draft draft, String lines) {
    boolean hasFirst = isSet(draft, Keys.SNAPSHOT_FILE);
    boolean hasSecond = isSet(draft, Keys.SNAPSHOT_SECONDARY);
    offer(draft, List.of(Keys.SNAPSHOT_FILE, Keys.SNAPSHOT_SECONDARY), lines);
    boolean onlyOfSecond =
        S3Scope.isPlainS3(draft, Keys.SNAPSHOT_SECONDARY)
            && !S3Scope.isPlainS3(draft, Keys.SNAPSHOT_FILE);
    if (!hasFirst || (!hasSecond && onlyOfSecond && !isOff(draft))) {
      offer(draft, BackupUrl.S3_KEYS, lines);
    }
  }

  /**
   * Whether a key is set. An empty value counts as not set, because a template produces an empty
   * value if its variable is empty.
   */
  private static boolean isSet(Draft draft, Key<?> key) {
    return draft.scalar(key).filter(given -> !given.text().isEmpty()).isPresent();
  }

  private static boolean isOff(Draft draft) {
    return draft.scalar(Keys.SNAPSHOT_FILE).filter(url -> Syntax.isOff(url.text())).isPresent();
  }

  private static void offer(Draft draft, List<Key<?>> keys, String lines) {
    for (Key<?> key : keys) {
      lines
          .lines()
          .filter(line -> line.startsWith(key + "="))
          .forEach(line -> offer(draft, key, line.split("=", 2)[1]));
    }
  }

  private static void offer(Draft draft, Key<?> key, String text) {
    if (!isSet(draft, key)) {
      ValueOrigin origin = new ValueOrigin(ValueOrigin.REMEMBERED, 0, key.fullName());
      draft.set(key, new GivenValue.Scalar(text, origin));
    }
  }

  /** Saves the values of an accepted configuration. Omitted keys keep their saved values. */
  public void keep(LoadResult.Loaded loaded) throws IOException {
    Configuration read = loaded.configuration();
    if (read.get(Keys.SERVER_CERT).isPresent() && !read.isCompanion()) {
      memory.certificates().keep(issued(read));
    }
    if (loaded.given().containsKey(Keys.CLUSTER_SIZE)) {
      memory.size().keep(Setting.text(read.get(Keys.CLUSTER_SIZE)));
    }
    if (loaded.given().containsKey(Keys.SNAPSHOT_ENCRYPTION)) {
      keep(
          memory.encryption(),
          Optional.of("true").filter(any -> read.get(Keys.SNAPSHOT_ENCRYPTION)));
    }
    if (loaded.given().containsKey(Keys.SNAPSHOT_FILE)) {
      keep(memory.store(), read.get(Keys.SNAPSHOT_FILE).map(any -> store(loaded)));
    }
  }

  /** Whether the node has issued this certificate to itself, even if the files have been lost. */
  boolean issued(Path certificate) {
    return memory.certificates().recall().stream()
        .flatMap(String::lines)
        .anyMatch(certificate.getFileName().toString()::equals);
  }

  private static String issued(Configuration read) {
    return Stream.of(Keys.SERVER_CERT, Keys.PEER_CERT)
        .flatMap(key -> read.get(key).stream())
        .filter(file -> file.startsWith(new NodeFiles(read.dataDir()).pki()))
        .map(file -> file.getFileName().toString())
        .collect(Collectors.joining("\n"));
  }

  private static void keep(NodeMemory.Fact fact, Optional<String> value) throws IOException {
    if (value.isPresent()) {
      fact.keep(value.get());
    } else {
      fact.forget();
    }
  }

  private static String store(LoadResult.Loaded loaded) {
    return OF_STORE.stream()
        .filter(loaded.given()::containsKey)
        .filter(key -> !loaded.configuration().get(key).equals(Optional.empty()))
        .map(key -> key + "=" + Setting.text(loaded.configuration().get(key)))
        .collect(Collectors.joining("\n"));
  }

  /** Returns a message saying that a key uses its remembered value, and how to change it. */
  public static String describe(LoadResult.Loaded loaded, Key<?> key) {
    String other =
        Map.<Key<?>, String>of(
                Keys.SNAPSHOT_FILE, "off",
                Keys.SNAPSHOT_SECONDARY, "off",
                Keys.SNAPSHOT_ENCRYPTION, "false")
            .getOrDefault(key, "another value");
    return "%s is not set, so the node keeps %s; to change that, set it to %s"
        .formatted(key, Setting.of(loaded, key).value(), other);
  }
}
