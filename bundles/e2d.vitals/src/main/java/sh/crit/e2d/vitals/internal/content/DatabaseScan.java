package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.KeyAt;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Slice;
import sh.crit.e2d.vitals.internal.content.SliceQuestions.Match;

/**
 * Compares the database files of all voters in one pass, by the digests of slices (ranges of
 * records). A slice that differs is halved until single records remain. The {@link Witnesses} then
 * read those records' keys from the etcd members. All nodes read a slice at about the same time, so
 * a compaction delays only the slices that it is working on.
 *
 * <p>The scan skips users, roles, lease TTLs, and values larger than a sixth of the heap.
 *
 * <p>A different digest is only a suspicion, which the etcd members must confirm. So a file that
 * changes while it is read cannot get a member evicted.
 */
final class DatabaseScan {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseScan.class);

  /**
   * The maximum number of records to examine per peer, because after a lost write all later records
   * differ.
   */
  private static final int MAX_EXAMINED = 8;

  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration LAG_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration COMPACTION_TIMEOUT = Duration.ofSeconds(30);

  private final Witnesses witnesses;
  private final SliceQuestions questions;
  private final Runnable progress;
  private final List<Peer> peers = new ArrayList<>();
  private final Set<KeyAt> differing = new LinkedHashSet<>();

  /** What is known of another voter so far. */
  private static final class Peer {
    final Member member;
    final NodeInfo node;
    boolean dropped;
    boolean damaged;
    int examined;

    Peer(Member member, NodeInfo node) {
      this.member = member;
      this.node = node;
    }
  }

  /**
   * The result of a scan.
   *
   * @param agreeing the IDs of the local member and of the members whose whole files match the
   *     local file; empty unless they are a majority
   */
  record Result(Finding finding, Set<Long> agreeing) {
    static final Result NONE = new Result(Finding.NONE, Set.of());
  }

  DatabaseScan(
      Witnesses witnesses, List<NodeInfo> nodes, SliceQuestions questions, Runnable progress) {
    this.witnesses = witnesses;
    this.questions = questions;
    this.progress = progress;
    for (Member voter : witnesses.voters()) {
      nodes.stream()
          .filter(node -> voter.isAt(node.peerUrl()) && !voter.equals(witnesses.self()))
          .findAny()
          .ifPresent(node -> peers.add(new Peer(voter, node)));
    }
  }

  Result run() throws E2dException, InterruptedException {
    awaitFlush();
    Position end = new Position(witnesses.own().revision() + 1, 0);
    Position from = Position.FIRST;
    while (from.isBefore(end) && !remaining().isEmpty()) {
      long begin = System.nanoTime();
      Slice own = witnesses.records().slice(from, end, Long.MAX_VALUE, SliceQuestions.BYTES);
      if (!own.damage().isEmpty()) {
        return new Result(damageAt(own.end().revision()), Set.of());
      }
      Map<Peer, CompletableFuture<Match>> answers = new LinkedHashMap<>();
      for (Peer peer : remaining()) {
        answers.put(peer, questions.compare(peer.node, from, own));
      }
      // Together with the wait for the peers, this pause leaves each disk and CPU idle most of the
      // time.
      TimeUnit.NANOSECONDS.sleep(own.end().isBefore(end) ? 2 * (System.nanoTime() - begin) : 0);
      for (var answer : answers.entrySet()) {
        Match match = answer.getValue().join();
        answer.getKey().dropped = match == Match.UNKNOWN;
        if (match != Match.SAME) {
          narrow(answer.getKey(), from, own.end());
        }
      }
      from = own.end();
      progress.run();
    }
    return result(end.revision() - 1);
  }

  /**
   * Waits until the file has the current revision. etcd writes a revision to its file about 100 ms
   * after applying it.
   */
  private void awaitFlush() throws E2dException, InterruptedException {
    long wanted = witnesses.own().revision();
    long begin = System.nanoTime();
    while (true) {
      Slice file = read(Position.FIRST, Position.FIRST, 1);
      if (file.revision() >= wanted || !file.damage().isEmpty() || !waits(begin, LAG_TIMEOUT)) {
        return;
      }
    }
  }

  private static boolean waits(long begin, Duration timeout) throws InterruptedException {
    long waited = System.nanoTime() - begin;
    if (waited >= timeout.toNanos()) {
      return false;
    }
    TimeUnit.NANOSECONDS.sleep(Math.max(RETRY.toNanos(), waited / 4));
    return true;
  }

  private List<Peer> remaining() {
    return peers.stream().filter(peer -> !peer.dropped).toList();
  }

  private Slice read(Position from, Position to, long mostRecords) throws E2dException {
    return witnesses.records().slice(from, to, mostRecords, Long.MAX_VALUE);
  }

  /** Compares a range with one peer, and examines the records that differ. */
  private void narrow(Peer peer, Position from, Position to)
      throws E2dException, InterruptedException {
    long begin = System.nanoTime();
    while (!peer.dropped) {
      progress.run();
      Slice own = read(from, to, Long.MAX_VALUE);
      switch (own.damage().isEmpty()
          ? questions.compare(peer.node, from, own).join()
          : Match.UNKNOWN) {
        case SAME -> {
          return;
        }
        case DIFFERENT -> {
          if (own.records() <= 1) {
            examine(peer, from, own);
          } else {
            Position middle = read(from, to, own.records() / 2).end();
            narrow(peer, from, middle);
            narrow(peer, middle, to);
          }
          return;
        }
        case BUSY, BEHIND -> peer.dropped = !waits(begin, LAG_TIMEOUT);
        case COMPACTING -> peer.dropped = !waits(begin, COMPACTION_TIMEOUT);
        case UNKNOWN -> peer.dropped = true;
        case DAMAGED -> {
          peer.dropped = true;
          peer.damaged = true;
        }
      }
    }
  }

  /**
   * Looks for the keys that differ in one record. The local keys are tried first, and then the
   * peer's, because the local record may be missing or its key may be damaged.
   */
  private void examine(Peer peer, Position from, Slice own) {
    peer.examined++;
    peer.dropped = peer.examined >= MAX_EXAMINED;
    try {
      if (!confirms(peer, own.firstKeys())
          && !confirms(peer, questions.keys(peer.node, from, own))
          && !confirms(peer, witnesses.search(peer.member, from, own.end()))) {
        LOG.debug("the file of {} differs after {}, but no key does", peer.member.name(), from);
      }
    } catch (E2dException e) {
      LOG.debug("member {} is not compared", peer.member.name(), e);
      peer.dropped = true;
    }
  }

  private boolean confirms(Peer peer, List<KeyAt> keys) throws E2dException {
    Finding found = witnesses.ask(List.of(witnesses.self(), peer.member), keys);
    differing.addAll(found.keys());
    return found.differs();
  }

  private Result result(long revision) throws E2dException {
    List<Member> same = new ArrayList<>(List.of(witnesses.self()));
    remaining().stream().filter(peer -> peer.examined == 0).forEach(peer -> same.add(peer.member));
    Set<Long> agreeing =
        same.size() < Math.max(2, witnesses.quorum())
            ? Set.of()
            : same.stream().map(Member::id).collect(Collectors.toUnmodifiableSet());
    List<Member> readable = new ArrayList<>(witnesses.voters());
    peers.stream().filter(peer -> peer.damaged).forEach(peer -> readable.remove(peer.member));
    Finding found = witnesses.ask(readable, differing);
    if (found.differs()) {
      return new Result(found, found.contradictsOwnMember() ? Set.of() : agreeing);
    }
    return agreeing.isEmpty()
        ? Result.NONE
        : new Result(witnesses.finding(revision, List.of(same), List.of()), agreeing);
  }

  /**
   * Checks the local file for damage from the given revision on. If other members' files are valid
   * there, returns a finding in which the local member differs from them. The local etcd is not
   * asked for the keys, because reading them would make it exit. The evidence is on this node's
   * disk, so no message can forge it.
   */
  Finding damageAt(long revision) throws E2dException {
    Position from = new Position(revision, 0);
    Position end = new Position(witnesses.own().revision() + 1, 0);
    Slice own = witnesses.records().slice(from, end, Long.MAX_VALUE, 4 * SliceQuestions.BYTES);
    if (own.damage().isEmpty()) {
      return Finding.NONE;
    }
    LOG.debug("{}", own.damage());
    Slice rest =
        new Slice(
            end, 0, own.digest(), List.of(), own.revision(), own.compacted(), own.settled(), "");
    // Each of these answers means that the peer has read the range without finding damage.
    Set<Match> valid = Set.of(Match.DIFFERENT, Match.COMPACTING, Match.BEHIND);
    List<Member> sound =
        peers.stream()
            .filter(peer -> valid.contains(questions.compare(peer.node, from, rest).join()))
            .map(peer -> peer.member)
            .filter(witnesses::runsSameVersion)
            .toList();
    return sound.isEmpty()
        ? Finding.NONE
        : witnesses.finding(revision, List.of(sound, List.of(witnesses.self())), List.of());
  }
}
