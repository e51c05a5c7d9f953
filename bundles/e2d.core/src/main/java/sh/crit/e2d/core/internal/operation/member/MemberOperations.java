package sh.crit.e2d.core.internal.operation.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock.Lease;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;

/** Operations that remove a member or move leadership, in a cluster that has a quorum. */
public final class MemberOperations {
  private static final Logger LOG = LoggerFactory.getLogger(MemberOperations.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Duration BEFORE_STOP = Duration.ofSeconds(2);
  private static final int ATTEMPTS = 30;
  private static final long BETWEEN_ATTEMPTS_MILLIS = 500;

  private final EtcdCluster client;
  private final NodeControl control;

  public MemberOperations(NodeControl control) {
    this.client = control.client();
    this.control = control;
  }

  public PreparedOperation remove(Operation.Remove operation) throws E2dException {
    String name = operation.member();
    CurrentCluster cluster = control.cluster();
    Member member = cluster.named(name);
    boolean own =
        control.lastSeen().flatMap(cluster::own).filter(m -> m.id() == member.id()).isPresent();
    if (own) {
      throw refused(name, name + " is this node; use e2d leave instead");
    }
    cluster.requireNoneLeaving(control.present(), member);
    List<Member> rest = cluster.healthyVotersBut(member);
    long votersAfter = cluster.reading().voters() - (member.learner() ? 0 : 1);
    requireQuorumOf(rest, votersAfter, name);
    boolean leads = member.id() == cluster.reading().leaderId();
    List<String> effects = removalEffects(member, rest, votersAfter, leads);
    return PreparedOperation.of(
        cluster.basis() + effects,
        effects,
        () ->
            control.change(
                cluster,
                "remove " + CurrentCluster.label(member),
                ClusterChangeLock.A_CHANGE,
                lease -> {
                  if (leads) {
                    moveTo(cluster, rest.get(0));
                  }
                  removeWithRetries(cluster, urls(rest), member, lease);
                  return List.of("member " + CurrentCluster.label(member) + " was removed");
                }));
  }

  private static void requireQuorumOf(List<Member> rest, long votersAfter, String without)
      throws E2dException {
    if (votersAfter == 0) {
      throw refused(
          without,
          without
              + " is the last voter, so removing it would destroy the cluster; to stop"
              + " serving, use bin/stop on its node, which keeps the data");
    }
    if (rest.isEmpty() || rest.size() < ClusterSpec.quorum(votersAfter)) {
      throw refused(
          without,
          "without "
              + without
              + " the cluster has "
              + HumanText.count(votersAfter, "voter")
              + ", of which "
              + HumanText.count(rest.size(), "answers", "answer")
              + ", too few for a quorum; start the others first");
    }
  }

  private static List<String> removalEffects(
      Member member, List<Member> rest, long votersAfter, boolean leads) {
    List<String> effects = new ArrayList<>();
    effects.add(
        "member " + CurrentCluster.label(member) + " is permanently removed from the cluster");
    effects.add(
        HumanText.count(votersAfter, "voter is", "voters are")
            + " left; "
            + ClusterSpec.tolerance(rest.size(), votersAfter));
    if (leads) {
      effects.add("leadership first moves to " + CurrentCluster.label(rest.get(0)));
    }
    effects.add("its node, if it runs, moves its data aside and joins again as a new member");
    return effects;
  }

  /**
   * Removes a member with retries, because etcd refuses a removal until all voters have been
   * connected for five seconds. Each attempt checks the members again: another operator may remove
   * a member meanwhile, which invalidates the plan.
   */
  private void removeWithRetries(
      CurrentCluster cluster, List<String> urls, Member member, Lease lease) throws E2dException {
    for (int attempt = 1; ; attempt++) {
      lease.renew();
      cluster.confirmMembers();
      try {
        client.remove(urls, member.id(), DEADLINE);
        return;
      } catch (E2dException e) {
        if (e.code() != ErrorCode.REFUSED_FOR_NOW || attempt == ATTEMPTS) {
          throw e;
        }
      }
      control.pause(
          BETWEEN_ATTEMPTS_MILLIS, "member " + CurrentCluster.label(member) + " was not removed");
    }
  }

  public PreparedOperation moveLeader(Operation.MoveLeader operation) throws E2dException {
    String name = operation.to().orElse("");
    CurrentCluster cluster = control.cluster();
    Member leader =
        cluster
            .leader()
            .orElseThrow(
                () -> refused(name, "the cluster has no leader at the moment; try again shortly"));
    Member to = operation.to().isEmpty() ? anyBut(cluster, leader) : cluster.named(name);
    if (to.id() == leader.id()) {
      List<String> nothing = List.of(CurrentCluster.label(to) + " is the leader already");
      return PreparedOperation.of(cluster.basis(), nothing, () -> nothing);
    }
    if (to.learner() || !cluster.answers(to)) {
      String why = to.learner() ? " is a learner and cannot be the leader" : " does not answer";
      throw refused(name, CurrentCluster.label(to) + why + "; specify a healthy voter");
    }
    String effect =
        "leadership moves from " + CurrentCluster.label(leader) + " to " + CurrentCluster.label(to);
    return PreparedOperation.of(
        cluster.basis() + effect,
        List.of(effect),
        () ->
            control.change(
                cluster,
                "move-leader",
                ClusterChangeLock.A_CHANGE,
                lease -> {
                  moveTo(cluster, to);
                  return List.of(CurrentCluster.label(to) + " leads");
                }));
  }

  private Member anyBut(CurrentCluster cluster, Member leader) throws E2dException {
    return cluster.healthyVotersBut(leader).stream()
        .min(Comparator.comparing(control::isUnhealthy))
        .orElseThrow(() -> refused("", "there is no other healthy voter"));
  }

  /**
   * Transfers leadership if this node's etcd is the leader. A stopping etcd transfers it too, but
   * only while it disconnects its clients. Their watches would then move to the other members
   * during the election, and be canceled.
   */
  public void handOverBeforeStop() {
    String url = control.config().clientUrl();
    try {
      EtcdCluster.MemberStatus own = client.status(url, BEFORE_STOP);
      if (own.leaderId() == own.memberId()) {
        CurrentCluster cluster = control.cluster();
        Optional<Member> leader = cluster.leader().filter(member -> member.id() == own.memberId());
        if (leader.isPresent()) {
          client.handOver(url, anyBut(cluster, leader.get()).id(), BEFORE_STOP);
        }
      }
    } catch (E2dException e) {
      LOG.debug("etcd is stopped without a transfer of the leadership: {}", e.getMessage());
    }
  }

  private void moveTo(CurrentCluster cluster, Member to) throws E2dException {
    client.moveLeader(urls(cluster.reading().members()), to.id(), DEADLINE);
  }

  private static List<String> urls(List<Member> members) {
    return members.stream().flatMap(m -> m.clientUrls().stream()).toList();
  }

  private static E2dException refused(String name, String why) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "order", name, why);
  }
}
