package sh.crit.e2d.core.internal.operation.maintenance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.KeysHash;

/**
 * Disarms etcd's CORRUPT alarm once the voters have the same data again, which etcd never does
 * automatically. Only the leader's node does this. The data is compared by etcd's own hashes,
 * because a mismatch of these hashes raised the alarm.
 */
public final class CorruptionAlarm {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionAlarm.class);
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The deadline for a hash request. It is long, because the member reads its whole database. */
  private static final Duration HASH_DEADLINE = Duration.ofMinutes(5);

  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final NodeControl control;
  private final Engine engine;
  private List<Member> compared = List.of();
  private long comparedNanos;
  private volatile Optional<String> warning = Optional.empty();

  public CorruptionAlarm(NodeControl control, Engine engine) {
    this.control = control;
    this.engine = engine;
  }

  /**
   * Checks the alarm, and disarms it if possible. Called by one thread at a time; may block for
   * minutes.
   */
  public void maintain() {
    if (!engine.isCorruptionReported() || !isInCharge()) {
      compared = List.of();
      warning = Optional.empty();
      return;
    }
    try {
      CurrentCluster cluster = control.cluster();
      List<Member> voters = answering(cluster);
      boolean due = !voters.equals(compared) || control.isOver(comparedNanos, PAUSE);
      if (cluster.reading().voters() == 1) {
        warning =
            Optional.of(
                "the alarm CORRUPT stays, because no other member can be compared: check the disk and the memory, restore a backup if in doubt, and run etcdctl alarm disarm");
      } else if (due && voters.size() >= ClusterSpec.quorum(cluster.reading().voters())) {
        compare(cluster, voters);
      }
    } catch (E2dException e) {
      LOG.debug("the alarm CORRUPT cannot be looked after now: {}", e.getMessage());
    }
  }

  /**
   * Whether this node should handle the alarm. No node does while a member's data is known to
   * differ, because that member must be replaced first.
   */
  private boolean isInCharge() {
    return control.config().spec().heals()
        && engine.healthProblems().stream()
            .noneMatch(a -> a.cause() == HealthProblem.Cause.DATA_DIFFERS)
        && control
            .lastSeen()
            .filter(seen -> seen.state().stance() == Stance.ACTIVE)
            .filter(seen ->
                seen.etcd()
                    .data()
                    .value()
                    .filter(d -> d.memberId() == seen.etcd().leaderId())
                    .isPresent())
            .isPresent();
  }

  /**
   * Returns the voters to compare. A voter that is down is left out, because waiting for it would
   * block all writes; it is compared within seconds of its return. Returns an empty list if a voter
   * does not answer although its etcd is known to be running.
   */
  private List<Member> answering(CurrentCluster cluster) throws E2dException {
    List<Member> voters = new ArrayList<>();
    for (Member member : cluster.reading().members()) {
      if (!member.learner()
          && cluster.answers(member)
          && control.serves(member.clientUrls(), DEADLINE)) {
        voters.add(member);
      } else if (!member.learner()
          && control.present().stream()
              .anyMatch(n -> n.etcdRunning() && member.isAt(n.peerUrl()))) {
        return List.of();
      }
    }
    return List.copyOf(voters);
  }

  private void compare(CurrentCluster cluster, List<Member> voters) throws E2dException {
    if (!control.client().status(control.config().clientUrl(), DEADLINE).reportsCorruption()) {
      return;
    }
    Map<KeysHash, List<String>> versions = new LinkedHashMap<>();
    for (Member member : voters) {
      KeysHash hash = control.client().keysHash(member.clientUrls().get(0), HASH_DEADLINE);
      versions.computeIfAbsent(hash, any -> new ArrayList<>()).add(member.name());
    }
    String sides =
        versions.values().stream()
            .map(names -> String.join(" and ", names))
            .collect(Collectors.joining(" against "));
    if (versions.size() == 1) {
      control.client().disarmCorruption(cluster.endpoints(), DEADLINE);
      Auditing.done("disarm the alarm CORRUPT", sides + " have the same keys");
      LOG.warn("etcd's alarm CORRUPT is disarmed, because {} have the same keys", sides);
    } else {
      compared = voters;
      comparedNanos = control.nanos();
      warning =
          Optional.of(
              "the alarm CORRUPT stays, because etcd's hashes differ: "
                  + sides
                  + ". If the wrong member does not rejoin automatically, run e2d"
                  + " leave --without-backup and then e2d resume on its node");
    }
  }

  /** Returns why the alarm cannot be disarmed; empty if no reason is known. */
  public Optional<String> warning() {
    return warning;
  }
}
