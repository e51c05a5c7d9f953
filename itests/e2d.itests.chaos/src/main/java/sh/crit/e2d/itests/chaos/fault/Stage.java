package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.itests.chaos.cluster.ChangingSecret;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.EtcdOwner;
import sh.crit.e2d.itests.chaos.plan.SetUp;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.history.Clientele;

/**
 * A running set-up, on which faults are played.
 *
 * @param root how an operator gets into etcd
 * @param owner who runs the etcds, in a set-up with companions
 * @param savedFile what the companions save with files=on
 * @param slack the factor for all bounds of time
 * @param report takes the lines of the report
 */
public record Stage(
    SetUp setUp,
    ChaosCluster cluster,
    Access root,
    Clientele clients,
    Optional<EtcdOwner> owner,
    ChangingSecret savedFile,
    int slack,
    Consumer<String> report) {
  public boolean hasCompanions() {
    return owner.isPresent();
  }

  /** Returns a bound for quiet cores, stretched by the slack. */
  public Duration bound(int seconds) {
    return Duration.ofSeconds((long) seconds * slack);
  }
}
