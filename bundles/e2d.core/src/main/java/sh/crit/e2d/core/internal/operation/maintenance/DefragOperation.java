package sh.crit.e2d.core.internal.operation.maintenance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.observe.RestoreOffers;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock.Lease;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;

/**
 * Defragments this node's member, or all members with the leader last, so that leadership moves
 * only once. Each node stops and defragments its own member, while the node that received the
 * command holds the cluster's lock on its behalf. If gossip is not secured, the lock also proves
 * that the requesting node has write access to etcd. A member that cannot be stopped is
 * defragmented online.
 */
public final class DefragOperation implements AutoCloseable {
  private static final String TOPIC = "defrag";
  private static final String CHECK = "check";
  private static final String RUN = "run";
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The timeout for another node's defragmentation. It is effectively unlimited, because that node
   * aborts a stalled defragmentation, and the request fails if that node stops.
   */
  private static final Duration RUN_TIMEOUT = Duration.ofDays(1);

  private final NodeControl control;
  private final Defragmentation own;
  private final OnlineDefragmentation online;
  private final EtcdLock lock;
  private final Gossip.Subscription answering;

  public DefragOperation(
      EngineParts parts, NodeControl control, Defragmentation own, OnlineDefragmentation online) {
    this.control = control;
    this.own = own;
    this.online = online;
    this.lock = parts.lock();
    this.answering = parts.questions().answer(TOPIC, Questions.Asker.ANYBODY, this::answer);
  }

  public PreparedOperation prepare(Operation.Defrag operation, Consumer<String> progress)
      throws E2dException {
    CurrentCluster cluster = control.cluster();
    List<Member> members =
        cluster.reading().members().stream()
            .filter(member -> operation.all() || isOwn(member))
            .sorted(Comparator.comparing(member -> member.id() == cluster.reading().leaderId()))
            .toList();
    if (members.isEmpty()) {
      throw NodeControl.refused(
          "this node is not a member of a cluster, so it has no database to defragment");
    }
    if (members.stream().allMatch(Member::learner)) {
      throw NodeControl.refused("this node is a learner; wait until it is a voter");
    }
    List<Member> voters = online.voters(cluster);
    for (Member member : members) {
      if (voters.contains(member)) {
        // Throws if the member must not be defragmented at all.
        obstacle(member);
      } else if (!member.learner() && !operation.all()) {
        throw NodeControl.refused("the etcd of this node does not answer; see e2d status");
      }
    }
    String effect =
        "the databases of " + CurrentCluster.labels(members) + " are defragmented, one by one";
    return PreparedOperation.of(
        cluster.basis(), List.of(effect), () -> each(cluster, members, voters, progress));
  }

  private boolean isOwn(Member member) {
    return member.isAt(control.config().peerUrl());
  }

  /** Returns why the member cannot be stopped, like {@link Defragmentation#obstacle}. */
  private Optional<String> obstacle(Member member) throws E2dException {
    if (isOwn(member)) {
      return own.obstacle();
    }
    Optional<NodeInfo> node = node(member);
    if (node.isEmpty()) {
      return Optional.of("e2d does not answer there");
    }
    Reply reply = control.reply(control.ask(node.get(), TOPIC, CHECK, CHECK_TIMEOUT), () -> {});
    return reply.outcome() == Outcome.UNKNOWN
        ? Optional.of("e2d is not ready for it there")
        : Optional.of(text(member, reply)).filter(why -> !why.isEmpty());
  }

  private List<String> each(
      CurrentCluster cluster, List<Member> members, List<Member> voters, Consumer<String> progress)
      throws E2dException {
    List<String> done = new ArrayList<>();
    for (Member member : members) {
      String label = CurrentCluster.label(member);
      boolean last = done.size() == members.size() - 1;
      try {
        String result =
            !voters.contains(member)
                ? "skipped, because it " + (member.learner() ? "is a learner" : "does not answer")
                : control.change(
                    cluster,
                    change(member.id()),
                    ClusterChangeLock.A_RESTART,
                    lease ->
                        one(member, last, lease, line -> progress.accept(label + ": " + line)));
        done.add(label + ": " + result);
      } catch (E2dException e) {
        throw done.isEmpty() ? e : stopped(label, done, e);
      }
    }
    return done;
  }

  private static String change(long memberId) {
    return "defrag " + HexId.format(memberId);
  }

  private String one(Member member, boolean last, Lease lease, Consumer<String> progress)
      throws E2dException {
    Optional<String> obstacle = obstacle(member);
    if (obstacle.isPresent()) {
      return online.run(member, obstacle.get(), lease, progress);
    }
    DatabaseFile before = online.file(member);
    long begin = control.nanos();
    Runnable renewal = control.renewal(lease);
    String result;
    if (isOwn(member)) {
      result = own.locked(lease, progress);
    } else {
      progress.accept("etcd stops to be defragmented: the other members serve meanwhile");
      NodeInfo node =
          node(member)
              .orElseThrow(
                  () -> NodeControl.refused("e2d on that node has just become unreachable"));
      result = text(member, control.reply(control.ask(node, TOPIC, RUN, RUN_TIMEOUT), renewal));
    }
    long back = control.nanos();
    // If the member has caught up by receiving the leader's fragmented file, defragment it again,
    // online. Few clients notice, because they have just moved to other members.
    if (online.hasLeadersFile(member, before)) {
      result =
          online.run(
              member,
              "it has missed so many writes that it received the leader's database file",
              lease,
              progress);
    }
    // Pause before stopping the next member, so that clients can first reconnect to this one. The
    // longer this member was down, the longer clients wait between attempts to connect.
    Duration rest = last ? Duration.ZERO : Duration.ofNanos(back - begin).dividedBy(4);
    while (!control.isOver(back, rest)) {
      renewal.run();
      control.pause(200, CurrentCluster.label(member) + " was defragmented");
    }
    return result;
  }

  private static E2dException stopped(String at, List<String> done, E2dException e) {
    return new E2dException(
        e.code(),
        "order",
        e.subject(),
        "defragmentation stopped at "
            + at
            + " ("
            + e.getMessage()
            + "); done so far: "
            + String.join("; ", done),
        e);
  }

  private Optional<NodeInfo> node(Member member) throws E2dException {
    return control.present().stream().filter(peer -> member.isAt(peer.peerUrl())).findFirst();
  }

  private static String text(Member member, Reply reply) throws E2dException {
    String label = CurrentCluster.label(member);
    if (reply.outcome() == Outcome.ANSWERED) {
      return reply.text().replace('\n', '?');
    }
    throw new E2dException(
        reply.outcome() == Outcome.SILENT ? ErrorCode.UNREACHABLE : ErrorCode.PRECONDITION_FAILED,
        "order",
        label,
        label + " " + reply.text());
  }

  private String answer(String text) throws E2dException {
    if (!text.equals(RUN)) {
      Optional<String> obstacle = own.obstacle();
      boolean unproven =
          !control.hasSecuredGossip()
              && NodeControl.isFull(control.client().status(control.config().clientUrl(), DEADLINE))
              && !isRequested();
      return obstacle.orElse(
          unproven ? "the command to stop etcd cannot be verified while the database is full" : "");
    }
    if (!control.hasSecuredGossip() && !isRequested()) {
      throw NodeControl.refused(
          "etcd does not confirm the defrag command; run e2d defrag on that node");
    }
    return own.locked(ClusterChangeLock.NO_LEASE, line -> {});
  }

  /**
   * Whether a request over unsecured gossip can be trusted. Normally the cluster's lock must be
   * held for this member's defragmentation. A full database has no space for the lock, so in that
   * case it is enough that the database is fragmented.
   */
  private boolean isRequested() throws E2dException {
    String url = control.config().clientUrl();
    // A quorum read ensures that this member has seen the lock.
    control.client().read(List.of(url), DEADLINE);
    var status = control.client().status(url, DEADLINE);
    String claim = ClusterChangeLock.beginOfClaim(change(status.memberId()));
    return lock.claim(url, DEADLINE).orElse("").startsWith(claim)
        || RestoreOffers.needsNoLock(control.client(), control.config())
        || (NodeControl.isFull(status) && NodeControl.file(status).isFragmented());
  }

  @Override
  public void close() {
    answering.close();
  }
}
