package sh.crit.e2d.core.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.stubs.BackupsStub;
import sh.crit.e2d.core.internal.stubs.EtcdRestoreStub;
import sh.crit.e2d.core.internal.stubs.QuestionsStub;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.cluster.RestoreTerms.Replay;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.standby.Standbys;

/** Three initial members, each with a store of its own, agree on what shapes a restore. */
class RestoreTermsTest {
  private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");
  private static final long TIMED = 28_857_600_000_000L;
  private static final long BUMP = TIMED / 10 + 1_000_000_000;

  @TempDir Path dir;
  private final List<Node> nodes = new ArrayList<>();
  private Node n1;
  private Node n2;
  private Node n3;

  @BeforeEach
  void connect() {
    n1 = new Node(1);
    n2 = new Node(2);
    n3 = new Node(3);
  }

  private Ballot proposal(String backup, Instant time) {
    return new Ballot(
        1,
        "t-1",
        nodes.stream().map(n -> n.initialMember).toList(),
        backup,
        0,
        time.toEpochMilli(),
        RestoreTerms.NONE);
  }

  private Ballot proposal() {
    return proposal("b1@7", NOW);
  }

  private static KnownLeases leases(long count) {
    return new KnownLeases(
        LongStream.rangeClosed(1, count)
            .mapToObj(id ->
                new KnownLeases.Lease(
                    id, 9, KnownLeases.Fate.ALIVE, KnownLeases.ANY_KEYS, KnownLeases.ANY_KEYS))
            .toList(),
        true,
        false);
  }

  /** The list takes several pieces. */
  @Test
  void allUseTheLatestRecordOfLeasesEvenIfItsNodeIsGoneByThen() throws Exception {
    n1.basis = new Backups.Basis(7, Optional.of(NOW.minusSeconds(500)), leases(1), 1);
    n3.basis = new Backups.Basis(7, Optional.of(NOW.minusSeconds(84)), leases(20_000), 2);
    Ballot ballot = n1.restorer.withTerms(proposal());
    assertEquals(ballot, n2.restorer.withTerms(ballot));
    nodes.forEach(node -> node.unresponsive = true);

    for (Node node : List.of(n1, n2)) {
      node.restorer.prepare(ballot, node.initialMember.name());

      assertEquals(leases(20_000).strictly(), node.order.leases());
      assertEquals(Duration.ofSeconds(84), node.order.age());
      assertEquals(TIMED, node.order.revision());
      assertEquals(TIMED, node.order.index());
      assertEquals(Optional.empty(), node.order.login(), "nobody has ordered it");
    }
  }

  @Test
  void theRevisionIsAboveWhatAnyStoreKnowsAlsoIfTheClockIsBehind() throws Exception {
    n2.highest = 3 * TIMED;
    Ballot first = n1.restorer.withTerms(proposal());
    assertEquals(3 * TIMED + 1_000_000_000, first.terms().revision());

    n3.restorer.prepare(first, "n3");
    assertEquals(first.terms().revision(), n3.highest, "the cluster may never make a backup");
    n3.highest = 0;
    assertEquals(
        3 * TIMED + 2_000_000_000L,
        n1.restorer.withTerms(proposal()).terms().revision(),
        "n3 remembers");
  }

  @Test
  void aLaterRestoreIsHigherAlthoughNobodyRemembersTheEarlierOnes() throws Exception {
    n1.highest = TIMED + 50_000;
    long second = n1.restorer.withTerms(proposal("b2", NOW.plusSeconds(20))).terms().revision();
    n1.highest = 7;
    long third = n1.restorer.withTerms(proposal("b1", NOW.plusSeconds(40))).terms().revision();

    assertTrue(second > TIMED + 1_000_000 && third > second + 1_000_000, second + ", " + third);
  }

  @Test
  void aStandbyIsFarAheadOfAPrimaryThatWasJustRestored() throws Exception {
    n1.basis =
        new Backups.Basis(TIMED - 9_000_000, Optional.of(NOW.minusSeconds(99)), leases(1), 1);

    RestoreTerms terms = n1.restorer.withTerms(proposal(Standbys.FOLLOWED + "b1", NOW)).terms();

    assertEquals(
        new RestoreTerms(Replay.LATEST_TTL, TIMED - 9_000_000 + BUMP, 0, "", 0, "").forClients(""),
        terms);
  }

  @Test
  void previousUsersGetThePasswordOfTheProposerOnAllInitialMembers() throws Exception {
    nodes.forEach(node -> node.previousUsers = true);

    n2.restorer.prepare(n2.restorer.withTerms(n1.restorer.withTerms(proposal())), "n2");

    assertEquals(Optional.of(Bytes.of("hash of n1")), n2.order.login());
  }

  @Test
  void nothingIsDecidedWhileAnInitialMemberIsUnreachable() {
    n3.unresponsive = true;

    assertEquals(
        ErrorCode.REFUSED_FOR_NOW,
        assertThrows(E2dException.class, () -> n1.restorer.withTerms(proposal())).code());
  }

  @Test
  void nothingIsDecidedWhileAnInitialMemberDoesNotKnowTheQuestion() {
    n3.starting = true;

    assertEquals(
        ErrorCode.REFUSED_FOR_NOW,
        assertThrows(E2dException.class, () -> n1.restorer.withTerms(proposal())).code());
  }

  @Test
  void theAnswerTellsRelease110ThatTheIndexIsRaised() {
    assertEquals("+0", n1.reply("restore-revision", "+").text());
  }

  @Test
  void aSavedPromiseWithoutARevisionIsKeptButNeverMade() throws Exception {
    Ballot saved =
        proposal().with(new RestoreTerms(Replay.FIRST_TTL, 0, RestoreTerms.DERIVED, "", 0, ""));

    n1.restorer.prepare(saved, "n1");
    assertEquals(List.of(0L, BUMP), List.of(n1.order.revision(), n1.order.bumpRevision()));
    assertEquals(KnownLeases.NONE, n1.order.leases());
    assertEquals(Duration.ofMinutes(1), n1.order.age());
    assertFalse(n2.restorer.withTerms(saved).isSame(saved), "so it is proposed again");
  }

  @Test
  void aSavedPromiseToKeepEverythingIsLeftToRelease110() {
    RestoreTerms saved =
        Gsons.COMPACT.fromJson("{\"replay\":\"EVERYTHING\",\"ageMillis\":-1}", RestoreTerms.class);

    E2dException refused =
        assertThrows(E2dException.class, () -> n1.restorer.prepare(proposal().with(saved), "n1"));
    assertTrue(refused.getMessage().endsWith("finish that restore with e2d 1.1.0"));
  }

  /** A node with its store and its etcd. */
  private final class Node implements QuestionsStub, BackupsStub, EtcdRestoreStub {
    final Ballot.InitialMember initialMember;
    final StoreRestorer restorer;
    final Map<String, Responder> answers = new HashMap<>();
    final Map<String, BytesResponder> bytes = new HashMap<>();
    Basis basis = new Basis(7, Optional.of(NOW), KnownLeases.NONE, 0);
    long highest;
    boolean starting;
    boolean unresponsive;
    boolean previousUsers;
    Request order;

    Node(int number) {
      initialMember = new Ballot.InitialMember("n" + number, "http://10.0.0." + number + ":2380");
      NodeFiles files = new NodeFiles(dir.resolve(initialMember.name()));
      assertTrue(files.home().toFile().mkdirs());
      StoreRestorer.Peers peers =
          new StoreRestorer.Peers(this, Asker.CLUSTER, this::others, this::seen, () -> 0);
      restorer =
          new StoreRestorer(
              files,
              () -> Optional.of(this),
              Optional::empty,
              this,
              null,
              peers,
              (backup, database, fetched) -> {});
      nodes.add(this);
    }

    private static BackupState holds() {
      return BackupState.holds(new BackupState.Offer("b1", 0, 0, 0, 0, 0, true, 0));
    }

    Optional<Observation> seen() {
      Observation s = Observations.of(DataDescriptor.absent(), false, Optional.empty());
      Fact<BackupState> store = new Fact.Known<>(holds(), "store", 9);
      return Optional.of(
          new Observation(
              s.self(),
              s.etcd(),
              s.state(),
              s.peers(),
              s.cluster(),
              store,
              s.lastStep(),
              NOW.toEpochMilli()));
    }

    List<NodeInfo> others() {
      return nodes.stream()
          .filter(node -> node != this)
          .map(node ->
              PeerBackupsTest.node(node.initialMember, Optional.empty(), Optional.of(holds())))
          .toList();
    }

    @Override
    public CompletableFuture<Reply> ask(
        NodeInfo peer, String topic, String text, Duration timeout) {
      Node asked =
          nodes.stream()
              .filter(n -> n.initialMember.name().equals(peer.name()))
              .findAny()
              .orElseThrow();
      return CompletableFuture.completedFuture(asked.reply(topic, text));
    }

    private Reply reply(String topic, String text) {
      if (unresponsive || starting) {
        return Reply.of(unresponsive ? Outcome.SILENT : Outcome.UNKNOWN, "does not answer");
      }
      try {
        return bytes.containsKey(topic)
            ? new Reply(Outcome.ANSWERED, "", bytes.get(topic).answer(Optional.empty(), text))
            : Reply.of(Outcome.ANSWERED, answers.get(topic).answer(text));
      } catch (E2dException e) {
        return Reply.of(Outcome.REFUSED, e.getMessage());
      }
    }

    @Override
    public Gossip.Subscription answer(String topic, Asker asker, Responder responder) {
      answers.put(topic, responder);
      return () -> {};
    }

    @Override
    public Gossip.Subscription answerWithBytes(
        String topic, Asker asker, BytesResponder responder) {
      bytes.put(topic, responder);
      return () -> {};
    }

    @Override
    public Optional<Offer> newest() {
      return Optional.empty();
    }

    @Override
    public Optional<Basis> basis(String id, Instant now, boolean inPlaceRestores) {
      return Optional.of(basis);
    }

    @Override
    public long highestRevision() {
      return highest;
    }

    @Override
    public void noteRevision(long revision) {
      highest = Math.max(highest, revision);
    }

    @Override
    public Fetched fetch(String id, Path to) {
      return new Fetched(true, 1, basis.asOf());
    }

    @Override
    public void probe(String id, Path to) {}

    @Override
    public void reject(String id, String reason) {}

    @Override
    public void restore(Request given) {
      order = given;
      try {
        Files.createDirectories(given.into().resolve("member"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public boolean hasPreviousUsers(String id) {
      return previousUsers;
    }

    @Override
    public String loginName() {
      return "root";
    }

    @Override
    public Optional<Bytes> login() {
      return Optional.of(Bytes.of("hash of " + initialMember.name()));
    }

    @Override
    public void adopt(Path prepared) {}

    @Override
    public TemporaryEtcd temporary(Path database, boolean hashed, Path workDir) {
      throw new AssertionError("nothing is tried here");
    }
  }
}
