package sh.crit.e2d.brain.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;

/**
 * Restarts the local etcd when it hangs (situation 24). That cannot cost the quorum, because a hung
 * etcd is no part of it. If all members hang, they have a common cause that e2d does not know.
 */
final class HungEtcd {
  private static final long PATIENCE_MILLIS = 30_000;

  /** How long a node waits for each hung member before it, whose node may never act. */
  private static final long TURN_MILLIS = 15_000;

  private static final Comparator<MeasuredNode> TURNS =
      Comparator.comparingLong(MeasuredNode::id).thenComparing(MeasuredNode::name);

  private HungEtcd() {}

  static Optional<Healing.Treatment> treat(RuleContext context) {
    Checkup checkup = context.checkup();
    long pid = context.etcd().process().pid();
    return checkup
        .hung(checkup.self())
        .filter(hung -> checkup.self().vitals().progress().pid() == pid)
        .map(
            hung ->
                new Healing.Treatment(
                    Situation.HUNG_ETCD,
                    hung,
                    new Step.AbortEtcd(pid, context.self().clientUrl()),
                    obstacle(checkup, context.size())));
  }

  private static String obstacle(Checkup checkup, int size) {
    // A founder learns who the members are only when an etcd has answered.
    boolean listed = checkup.voters() > 0;
    MeasuredNode self = checkup.self();
    List<MeasuredNode> hung =
        checkup.nodes().stream()
            .filter(n -> (n.isVoter() || !listed) && checkup.seemsHung(n))
            .toList();
    if (hung.size() > 1 && hung.size() >= (listed ? checkup.voters() : size)) {
      return "the operator to restart one etcd, because all of them hang";
    }
    long patience =
        PATIENCE_MILLIS
            + TURN_MILLIS
                * hung.stream()
                    .filter(n -> checkup.isHung(n) && TURNS.compare(n, self) < 0)
                    .count();
    return self.vitals().progress().idleMillis() < patience
        ? "etcd to have hung for " + Checkup.seconds(patience)
        : "";
  }
}
