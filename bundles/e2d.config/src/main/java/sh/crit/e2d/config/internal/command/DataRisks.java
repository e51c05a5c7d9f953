package sh.crit.e2d.config.internal.command;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.Setting;

/** Describes how a new configuration protects the data less than the previous one. */
record DataRisks(Configuration before, Configuration after) {
  /** Returns one line for each risk that has grown. */
  static List<String> between(Configuration before, Configuration after) {
    DataRisks risks = new DataRisks(before, after);
    return Stream.of(
            risks.recoveryPoint(),
            risks.secondStore(),
            risks.retention(),
            risks.encryption(),
            risks.bundles(),
            risks.members(),
            risks.companion(),
            risks.savedFiles())
        .flatMap(Optional::stream)
        .toList();
  }

  /** The recovery point objective (RPO); empty without scheduled backups. */
  private static Optional<Duration> rpo(Configuration of) {
    return Stream.of(of.get(Keys.SNAPSHOT_DELTA_INTERVAL), of.get(Keys.SNAPSHOT_INTERVAL).period())
        .filter(period -> hasStore(of) && !period.isZero())
        .findFirst();
  }

  private static boolean hasStore(Configuration of) {
    return of.get(Keys.SNAPSHOT_FILE).isPresent();
  }

  private Optional<String> recoveryPoint() {
    if (!hasStore(after)) {
      return when(
          hasStore(before),
          "No backups are taken or restored. If the cluster loses its disks, all data is lost.");
    }
    Optional<Duration> old = rpo(before);
    Optional<Duration> now = rpo(after);
    if (old.isEmpty() || now.isEmpty()) {
      return when(
          old.isPresent(),
          "Backups are taken only on request, so all writes since the last backup can be lost.");
    }
    String loss =
        "Up to %s of writes can be lost, instead of %s."
            .formatted(Setting.text(now), Setting.text(old));
    if (after.get(Keys.SNAPSHOT_DELTA_INTERVAL).isZero()
        && decreases(Keys.SNAPSHOT_DELTA_INTERVAL)) {
      loss += " Incremental backups are disabled.";
    }
    return when(now.get().compareTo(old.get()) > 0, loss);
  }

  private Optional<String> secondStore() {
    return when(
        keepsStore()
            && before.get(Keys.SNAPSHOT_SECONDARY).isPresent()
            && after.get(Keys.SNAPSHOT_SECONDARY).isEmpty(),
        "Backups go to only one store.");
  }

  private Optional<String> retention() {
    List<String> keys = new ArrayList<>();
    Stream.of(Keys.KEEP_CHANGES, Keys.KEEP_ALL, Keys.KEEP_HOURLY, Keys.KEEP_DAILY)
        .filter(this::decreases)
        .forEach(key -> keys.add(key.fullName()));
    if (decreases(Keys.KEEP_AT_LEAST)) {
      keys.add(Keys.KEEP_AT_LEAST.fullName());
    }
    return when(
        keepsStore() && !keys.isEmpty(),
        "Retention is shorter (%s), so older restore points will be deleted."
            .formatted(String.join(", ", keys)));
  }

  private Optional<String> encryption() {
    if (!keepsStore() || !before.get(Keys.SNAPSHOT_ENCRYPTION)) {
      return Optional.empty();
    }
    Optional<Path> keyFile = before.get(Keys.SNAPSHOT_KEY_FILE);
    return when(!after.get(Keys.SNAPSHOT_ENCRYPTION), "New backups are not encrypted.")
        .or(() ->
            when(
                keyFile.isPresent() && !keyFile.equals(after.get(Keys.SNAPSHOT_KEY_FILE)),
                "The existing backups can be restored only with the keys of the previous snapshot.keyFile, so keep those keys."))
        .or(() ->
            when(
                before.get(Keys.CA_KEY).isPresent()
                    && !before.get(Keys.CA_KEY).equals(after.get(Keys.CA_KEY)),
                "The existing backups can be restored only with the previous CA key, so keep that key."));
  }

  private Optional<String> bundles() {
    if (!schedulesBundles(before) || !schedulesBundles(after)) {
      return when(
          schedulesBundles(before), "Recovery bundles are no longer written automatically.");
    }
    boolean rarer = after.get(Keys.BUNDLE_INTERVAL).compareTo(before.get(Keys.BUNDLE_INTERVAL)) > 0;
    return when(
        rarer || decreases(Keys.BUNDLE_KEEP), "Fewer recovery bundles are written or kept.");
  }

  private static boolean schedulesBundles(Configuration of) {
    return of.get(Keys.BUNDLE_URL).isPresent() && !of.get(Keys.BUNDLE_INTERVAL).isZero();
  }

  private Optional<String> members() {
    return when(
        decreases(Keys.CLUSTER_SIZE),
        "The number of members that hold the data falls from %s to %s."
            .formatted(before.requiredClusterSize(), after.requiredClusterSize()));
  }

  private Optional<String> companion() {
    return when(
        before.isCompanion() && !after.isCompanion(),
        "This node stops being a companion, so it no longer backs up the etcd that it watched.");
  }

  private Optional<String> savedFiles() {
    return when(
        after.isCompanion() && decreases(Keys.COMPANION_SAVE_FILES),
        "The control plane's files are no longer saved, and backups alone do not restore a lost control plane.");
  }

  private boolean keepsStore() {
    return hasStore(before) && hasStore(after);
  }

  private <T extends Comparable<T>> boolean decreases(Key<T> key) {
    return after.get(key).compareTo(before.get(key)) < 0;
  }

  private static Optional<String> when(boolean applies, String risk) {
    return applies ? Optional.of(risk) : Optional.empty();
  }
}
