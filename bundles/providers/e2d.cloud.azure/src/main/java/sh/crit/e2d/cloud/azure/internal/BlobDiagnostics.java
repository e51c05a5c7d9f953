package sh.crit.e2d.cloud.azure.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.cloud.azure.internal.BlobListing.Sample;
import sh.crit.e2d.spi.storage.StoreDiagnostics;

/**
 * Infers a storage account's settings from its blobs, because a node's role is not allowed to read
 * the settings. A lifecycle rule is therefore detected only after it has affected a blob.
 */
record BlobDiagnostics(BlobContainer container, InstantSource clock) implements StoreDiagnostics {
  private static final Map<String, Integer> MINIMUM_DAYS = Map.of("Cool", 30, "Cold", 90);

  @Override
  public List<String> listInPages(String prefix, int pageSize) throws E2dException {
    return container.names(prefix, pageSize);
  }

  /**
   * Warns if backups are in the archive tier. Reading the first page of each listing is enough,
   * because the oldest backups are listed first, and are the first to be archived.
   */
  @Override
  public List<Warning> lifecycleWarnings() throws E2dException {
    for (String folder : List.of(".history/", ".deltas/")) {
      if (container.sample(folder, "").stream().anyMatch(blob -> blob.tier().equals("Archive"))) {
        return List.of(
            new Warning(
                "some backups are in the archive tier, where a restore cannot read them",
                "rehydrate them, and exclude the backups from lifecycle rules that archive blobs"));
      }
    }
    return List.of();
  }

  /** Returns how long a deleted blob is still billed, by the setting with the longest period. */
  @Override
  public Optional<Billing> billing() throws E2dException {
    List<Billing> found = new ArrayList<>();
    // This listing includes the test objects that "e2d snapshot check" has just deleted.
    for (Sample blob : container.sample("", "deleted")) {
      // Add a day, because Azure rounds the remaining days down.
      blob.remainingDays()
          .ifPresent(days -> found.add(new Billing(Duration.ofDays(days + 1L), "soft delete")));
      if (blob.defaultTier() && MINIMUM_DAYS.containsKey(blob.tier())) {
        found.add(
            new Billing(
                Duration.ofDays(MINIMUM_DAYS.get(blob.tier())),
                "minimum storage in the " + blob.tier() + " tier"));
      }
    }
    firstReplacement(container.sample("", "versions"))
        .ifPresent(time ->
            found.add(new Billing(Duration.between(time, clock.instant()), "old versions")));
    return found.stream().max(Comparator.comparing(Billing::time));
  }

  /**
   * Returns when the oldest remaining version of the first listed blob was replaced. Each backup
   * overwrites that blob, so this shows how long old versions are kept.
   */
  private static Optional<Instant> firstReplacement(List<Sample> versions) {
    return versions.stream()
        .filter(blob -> blob.name().equals(versions.get(0).name()))
        .map(Sample::modified)
        .sorted()
        .skip(1)
        .findFirst();
  }
}
