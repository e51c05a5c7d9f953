package sh.crit.e2d.config.internal.osgi;

import java.util.List;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;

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
    return lostSize(loaded);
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
