package sh.crit.e2d.testkit.sim.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import sh.crit.e2d.testkit.sim.World;

/**
 * One member's consensus, with pre-vote and quorum check like etcd. A membership change takes
 * effect when its entry is applied.
 */
final class Raft {
  static final long HEARTBEAT = 300_000_000L;
  private static final long ELECTION = 1_000_000_000L;

  /** The services that the consensus needs from its server. */
  interface Outside {
    void send(long to, RaftMessage message);

    /** Applies an entry, which may end the server. */
    void applied(int index, RaftEntry entry);

    void elected();

    boolean stopped();
  }

  enum Role {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
  }

  private final World world;
  private final MemberData data;
  private final Outside outside;
  private final SortedSet<Long> votes = new TreeSet<>();
  private final LogReplication replication;
  private RaftMembership membership;
  private Role role = Role.FOLLOWER;
  private long leader;
  private long electionAt;
  private long seenAt = Long.MIN_VALUE;
  private int pendingMembership;

  Raft(World world, MemberData data, Outside outside) {
    this.world = world;
    this.data = data;
    this.outside = outside;
    this.membership = data.membership();
    this.replication = new LogReplication(world, data, outside);
    postpone();
  }

  Role role() {
    return role;
  }

  /** Returns the leader that this member knows, 0 for none. */
  long leader() {
    return leader;
  }

  RaftMembership membership() {
    return membership;
  }

  LogReplication replication() {
    return replication;
  }

  /** Steps down. */
  void stepDown() {
    role = Role.FOLLOWER;
    leader = 0;
    postpone();
  }

  private void postpone() {
    electionAt = world.now() + world.between(ELECTION, 2 * ELECTION);
  }

  /** Called at short intervals. */
  void tick() {
    if (role == Role.LEADER) {
      if (!replication.quorumSeen(membership, ELECTION)) {
        follow(data.term, 0);
        return;
      }
      replication.broadcast(membership);
    } else if (world.now() >= electionAt && membership.isVoter(data.memberId)) {
      askAround(true, false);
    }
  }

  /** Begins an election at the leader's request. */
  void takeOver() {
    if (membership.isVoter(data.memberId)) {
      askAround(false, true);
    }
  }

  private void askAround(boolean pre, boolean handedOver) {
    if (!pre) {
      data.term++;
      data.vote = data.memberId;
      data.sync();
    }
    role = pre ? Role.PRE_CANDIDATE : Role.CANDIDATE;
    leader = 0;
    votes.clear();
    postpone();
    voted(data.memberId);
    if (role == Role.LEADER || outside.stopped()) {
      return;
    }
    long term = pre ? data.term + 1 : data.term;
    RaftMessage ask =
        new RaftMessage.Vote(
            term, pre, data.lastIndex(), data.termAt(data.lastIndex()), handedOver);
    for (ListedMember listed : membership.listedMembers()) {
      if (!listed.learner() && listed.id() != data.memberId) {
        outside.send(listed.id(), ask);
      }
    }
  }

  private void voted(long voter) {
    votes.add(voter);
    if (!membership.isQuorum(votes)) {
      return;
    }
    if (role == Role.PRE_CANDIDATE) {
      askAround(false, false);
    } else if (role == Role.CANDIDATE) {
      lead();
    }
  }

  private void lead() {
    role = Role.LEADER;
    leader = data.memberId;
    replication.begin(membership);
    // A pending membership change must be applied before the next one.
    pendingMembership = data.lastIndex();
    outside.elected();
    append(new RaftCommand.Nothing());
  }

  private void follow(long term, long of) {
    if (term > data.term) {
      data.term = term;
      data.vote = 0;
      data.sync();
    }
    role = Role.FOLLOWER;
    leader = of;
    postpone();
  }

  /** Whether a membership change must wait for an earlier one. */
  boolean membershipPending() {
    return pendingMembership > data.commit;
  }

  /**
   * Whether this leader has committed an entry of its own term; before that, reads may be outdated.
   */
  boolean committedInTerm() {
    return data.termAt(data.commit) == data.term;
  }

  /** Appends to this leader's log and replicates; returns the index. */
  int append(RaftCommand change) {
    data.log.add(new RaftEntry(data.term, change));
    int index = data.lastIndex();
    if (change.membership()) {
      pendingMembership = index;
    }
    commit(replication.committable(membership));
    if (!outside.stopped()) {
      // A single voter commits by writing: entry and commit index go to the disk together.
      data.sync();
      replication.broadcast(membership);
    }
    return index;
  }

  void receive(long from, RaftMessage message) {
    if (message instanceof RaftMessage.Vote asked && !asked.handedOver() && isLed()) {
      return;
    }
    if (message.term() > data.term && !isHypothetical(message)) {
      follow(message.term(), message instanceof RaftMessage.Append ? from : 0);
    }
    if (message instanceof RaftMessage.Vote vote) {
      onVote(from, vote);
    } else if (message instanceof RaftMessage.VoteReply reply) {
      onVoteReply(from, reply);
    } else if (message instanceof RaftMessage.Append append) {
      onAppend(from, append);
    } else if (message instanceof RaftMessage.AppendReply reply) {
      onAppendReply(from, reply);
    }
  }

  /** A member that hears a leader refuses pre-votes. */
  private boolean isLed() {
    return role == Role.LEADER || (leader != 0 && world.now() - seenAt < ELECTION);
  }

  private static boolean isHypothetical(RaftMessage message) {
    return (message instanceof RaftMessage.Vote vote && vote.pre())
        || (message instanceof RaftMessage.VoteReply reply && reply.pre() && reply.granted());
  }

  private void onVote(long from, RaftMessage.Vote vote) {
    long lastTerm = data.termAt(data.lastIndex());
    boolean fresh =
        vote.lastTerm() > lastTerm
            || (vote.lastTerm() == lastTerm && vote.lastIndex() >= data.lastIndex());
    boolean granted;
    if (vote.pre()) {
      granted = fresh && vote.term() > data.term;
    } else {
      granted = fresh && vote.term() == data.term && (data.vote == 0 || data.vote == from);
      if (granted) {
        data.vote = from;
        data.sync();
        postpone();
      }
    }
    long term = granted ? vote.term() : data.term;
    outside.send(from, new RaftMessage.VoteReply(term, vote.pre(), granted));
  }

  private void onVoteReply(long from, RaftMessage.VoteReply reply) {
    boolean pre = role == Role.PRE_CANDIDATE && reply.pre() && reply.term() == data.term + 1;
    boolean real = role == Role.CANDIDATE && !reply.pre() && reply.term() == data.term;
    if (reply.granted() && (pre || real)) {
      voted(from);
    }
  }

  private void onAppend(long from, RaftMessage.Append append) {
    if (append.term() < data.term) {
      outside.send(from, new RaftMessage.AppendReply(data.term, false, data.lastIndex()));
      return;
    }
    role = Role.FOLLOWER;
    leader = from;
    seenAt = world.now();
    postpone();
    if (data.base == null) {
      data.base = append.base();
      membership = data.membership();
    }
    int previous = append.previous();
    if (previous > data.lastIndex() || data.termAt(previous) != append.previousTerm()) {
      int guess = Math.min(data.lastIndex(), previous - 1);
      outside.send(from, new RaftMessage.AppendReply(data.term, false, guess));
      return;
    }
    store(previous, append.entries());
    int matching = previous + append.entries().size();
    commit(Math.min(append.commit(), matching));
    if (!outside.stopped()) {
      if (!append.entries().isEmpty()) {
        data.sync();
      }
      outside.send(from, new RaftMessage.AppendReply(data.term, true, matching));
    }
  }

  private void store(int previous, List<RaftEntry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      int index = previous + 1 + i;
      if (index <= data.lastIndex() && data.termAt(index) != entries.get(i).term()) {
        List<RaftEntry> kept = new ArrayList<>(data.log.subList(0, index - 1));
        data.log.clear();
        data.log.addAll(kept);
        data.commit = Math.min(data.commit, data.lastIndex());
      }
      if (index > data.lastIndex()) {
        data.log.add(entries.get(i));
      }
    }
  }

  private void onAppendReply(long from, RaftMessage.AppendReply reply) {
    if (role != Role.LEADER || reply.term() != data.term) {
      return;
    }
    boolean more = replication.reachable(from, reply);
    int before = data.commit;
    commit(replication.committable(membership));
    if (outside.stopped()) {
      return;
    }
    if (data.commit > before) {
      replication.broadcast(membership);
    } else if (more) {
      replication.sendTo(from);
    }
  }

  private void commit(int index) {
    while (data.commit < index && !outside.stopped()) {
      data.commit++;
      RaftEntry entry = data.log.get(data.commit - 1);
      membership = membership.apply(entry.change());
      if (role == Role.LEADER) {
        replication.follow(entry.change());
      }
      outside.applied(data.commit, entry);
    }
  }
}
