package sh.crit.e2d.cloud.google.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.spi.storage.StoreDiagnostics.Billing;
import sh.crit.e2d.spi.storage.StoreDiagnostics.Warning;

/** The fields of Google's bucket resource that affect backups. Those that are not set are null. */
record GoogleBucketSettings(
    String storageClass, SoftDelete softDeletePolicy, Versioning versioning, Lifecycle lifecycle) {
  static final Billing DEFAULT_BILLING =
      new Billing(Duration.ofDays(7), "soft delete (assuming Google's default)");

  private static final Map<String, Integer> MINIMUM_DAYS =
      Map.of("NEARLINE", 30, "COLDLINE", 90, "ARCHIVE", 365);

  record SoftDelete(long retentionDurationSeconds) {}

  record Versioning(boolean enabled) {}

  record Lifecycle(List<Rule> rule) {}

  record Rule(Action action, Filter condition) {}

  record Action(String type) {}

  record Filter(
      Integer age,
      Boolean isLive,
      int numNewerVersions,
      Integer daysSinceNoncurrentTime,
      List<String> matchesPrefix,
      List<String> matchesSuffix) {
    boolean covers(String newest) {
      return Stream.of(
              ".history/.db",
              ".history/.db.enc",
              ".history/.gz",
              ".history/.zst",
              ".history/.json",
              ".deltas/.delta")
          .map(newest::concat)
          .filter(key -> matchesPrefix == null || matchesPrefix.stream().anyMatch(key::startsWith))
          .anyMatch(key -> matchesSuffix == null || matchesSuffix.stream().anyMatch(key::endsWith));
    }

    boolean isOnlyForOldVersions() {
      return Boolean.FALSE.equals(isLive)
          || numNewerVersions > 0
          || daysSinceNoncurrentTime != null;
    }
  }

  List<Warning> warnings(String newest) {
    if (deletions(newest).anyMatch(rule -> rule.age() != null && !rule.isOnlyForOldVersions())) {
      return List.of(
          new Warning(
              "a rule deletes backups by age, even the newest one",
              "exclude the backups from that rule"));
    }
    // Warn even if rules delete by the number of newer versions, because a deleted backup never
    // gets a newer version.
    if (isVersioned() && deletions(newest).allMatch(rule -> rule.numNewerVersions() > 0)) {
      return List.of(
          new Warning(
              "old versions are kept forever, so the bucket never stops growing",
              "add a rule that deletes noncurrent versions by age"));
    }
    return List.of();
  }

  /** Returns how long a deleted object is still billed, by the setting with the longest period. */
  Billing billing(String newest) {
    long softSeconds = softDeletePolicy == null ? 0 : softDeletePolicy.retentionDurationSeconds();
    int classDays = MINIMUM_DAYS.getOrDefault(String.valueOf(storageClass), 0);
    int versionDays =
        deletions(newest)
            .flatMap(rule -> Stream.of(rule.daysSinceNoncurrentTime(), rule.age()))
            .filter(Objects::nonNull)
            .min(Comparator.naturalOrder())
            .orElse(0);
    return Stream.of(
            new Billing(Duration.ofSeconds(softSeconds), "soft delete"),
            new Billing(Duration.ofDays(classDays), "minimum storage in " + storageClass),
            new Billing(Duration.ofDays(isVersioned() ? versionDays : 0), "old versions"))
        .max(Comparator.comparing(Billing::time))
        .orElseThrow();
  }

  private boolean isVersioned() {
    return versioning != null && versioning.enabled();
  }

  private Stream<Filter> deletions(String newest) {
    return Optional.ofNullable(lifecycle).map(Lifecycle::rule).orElse(List.of()).stream()
        .filter(rule -> new Action("Delete").equals(rule.action()))
        .map(Rule::condition)
        .filter(filter -> filter != null && filter.covers(newest));
  }
}
