package sh.crit.e2d.recoverybundle.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The {@code bundle.*} settings, which configure recovery bundles.
 *
 * @param interval the time between scheduled bundles; zero disables the schedule
 */
record BundleSettings(
    Optional<String> url, Optional<Path> passphraseFile, Duration interval, int keep) {
  /** Creates the settings from the properties in OSGi Config Admin. */
  static BundleSettings of(Map<String, Object> properties) {
    return new BundleSettings(
        text(properties, "url"),
        text(properties, "passphraseFile").map(Path::of),
        Duration.ofMillis((Long) properties.get("intervalMillis")),
        (Integer) properties.get("keep"));
  }

  private static Optional<String> text(Map<String, Object> properties, String key) {
    return Optional.of((String) properties.get(key)).filter(text -> !text.isEmpty());
  }

  boolean scheduled() {
    return url.isPresent() && !interval.isZero();
  }
}
