package sh.crit.e2d.config.internal.osgi;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.config.internal.machine.DatabaseQuota;

/** Finds the changes in a valid configuration that would harm a running cluster. */
final class HarmfulChanges {
  private final Configuration inForce;

  HarmfulChanges(Configuration inForce) {
    this.inForce = inForce;
  }

  List<ConfigurationProblem> in(LoadResult.Loaded loaded) {
    if (inForce.isCompanion() != loaded.configuration().isCompanion()) {
      return List.of(
          new ConfigurationProblem(
              ErrorCode.BAD_CONFIGURATION,
              loaded.origin("companion"),
              "cannot be added or removed while the node runs; stop the node first"));
    }
    return Stream.of(lostSize(loaded), lowQuota(loaded), badCertificates(loaded))
        .flatMap(List::stream)
        .toList();
  }

  /** Checks changed certificates before etcd is restarted for them. */
  private List<ConfigurationProblem> badCertificates(LoadResult.Loaded loaded) {
    return inForce.certificates().equals(loaded.configuration().certificates())
        ? List.of()
        : new Preflight(Optional.empty(), Map.of()).checkFiles(loaded).problems();
  }

  /** Only a lower quota is rejected: a database that is full already must not block other keys. */
  private List<ConfigurationProblem> lowQuota(LoadResult.Loaded loaded) {
    Configuration now = loaded.configuration();
    return now.quotaBytes() < inForce.quotaBytes()
        ? DatabaseQuota.problem(now).stream()
            .map(
                problem ->
                    new ConfigurationProblem(
                        ErrorCode.BAD_CONFIGURATION, loaded.origin(Keys.ETCD_FLAGS), problem))
            .toList()
        : List.of();
  }

  /** Deleting the line with the cluster size must not remove members of a running cluster. */
  private List<ConfigurationProblem> lostSize(LoadResult.Loaded loaded) {
    int size = loaded.configuration().requiredClusterSize();
    boolean lost =
        inForce.requiredClusterSize() != size && !loaded.origins().containsKey(Keys.CLUSTER_SIZE);
    return lost
        ? List.of(
            new ConfigurationProblem(
                ErrorCode.BAD_CONFIGURATION,
                loaded.origin(Keys.CLUSTER_SIZE),
                "was "
                    + inForce.requiredClusterSize()
                    + " and was removed; write "
                    + loaded.version().nameOf(Keys.CLUSTER_SIZE)
                    + ": "
                    + size
                    + " if the cluster should have that size"))
        : List.of();
  }
}
