package sh.crit.e2d.config.internal.values;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.config.Configuration.RecoveryBundle;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.schema.Key;

/** Reads the settings of recovery bundles. */
final class BundleValues {
  private final Draft draft;
  private final ValueParser values;
  private final Problems problems;

  BundleValues(Draft draft, ValueParser values, Problems problems) {
    this.draft = draft;
    this.values = values;
    this.problems = problems;
  }

  /** A missing passphrase file is only a warning, because it must not keep a node from serving. */
  RecoveryBundle bundle(ProvidedTypes provided) {
    Optional<String> url = new BackupUrl(Key.BUNDLE_URL, draft, values, provided).url();
    values.resolve(Key.BUNDLE_URL, url);
    Optional<Path> passphrase = values.path(Key.BUNDLE_PASSPHRASE_FILE);
    passphrase.ifPresent(
        file ->
            values.warnOfUnreadable(draft.scalar(Key.BUNDLE_PASSPHRASE_FILE).orElseThrow(), file));
    needs(Key.BUNDLE_URL, Key.SNAPSHOT_FILE);
    needs(Key.BUNDLE_INTERVAL, Key.BUNDLE_URL);
    needs(Key.BUNDLE_KEEP, Key.BUNDLE_URL);
    return new RecoveryBundle(
        url,
        passphrase,
        values.duration(Key.BUNDLE_INTERVAL, true),
        values.parsed(Key.BUNDLE_KEEP, BundleValues::keep));
  }

  private void needs(Key key, Key other) {
    draft
        .value(key)
        .filter(value -> !draft.has(other))
        .ifPresent(
            value ->
                problems.warn(
                    value.origin(), "has no effect without " + other.fullName() + "; set that"));
  }

  private static int keep(String text) {
    if (!text.matches("[1-9][0-9]{0,3}")) {
      throw new IllegalArgumentException("is not a number of bundles; write one from 1 to 9999");
    }
    return Integer.parseInt(text);
  }
}
