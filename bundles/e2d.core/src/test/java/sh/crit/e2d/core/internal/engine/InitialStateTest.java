package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.RestoreTerms;

class InitialStateTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final OperationBench bench = new OperationBench();
  private ClusterSpec spec = ClusterSpec.of(3, "token", MINUTE, MINUTE);
  private int starts;

  private String start(String configured, String machine) throws E2dException {
    starts++;
    EngineConfig config =
        new EngineConfig(
            configured,
            "1234567" + starts + "-0000",
            machine,
            Observations.PEER_URL,
            Observations.CLIENT_URL,
            Observations.GOSSIP,
            spec,
            "",
            "",
            MINUTE,
            false,
            Optional.empty());
    return InitialState.read(config, bench.parts()).state().name();
  }

  @Test
  void copiesOfMachineGetNamesOfTheirOwn() throws E2dException {
    String original = start("", "template");
    NodeState copied = bench.state;
    assertEquals(original, start("", "template"));

    String first = start("", "first");
    assertEquals(first, start("", "first"));
    bench.state = copied;
    String second = start("", "second");

    assertNotEquals(original, first);
    assertNotEquals(original, second);
    assertNotEquals(first, second);
  }

  @Test
  void nameThatWasUsedInAClusterMovesWithTheDisk() throws E2dException {
    String name = start("", "old");
    NodeState before = bench.state;
    bench.state = before.withHeldData(true);
    assertEquals(name, start("", "new"));

    Ballot.InitialMember initialMember = new Ballot.InitialMember(name, Observations.PEER_URL);
    bench.state =
        before.withVote(
            new Ballot(1, "token-1", List.of(initialMember), "", 0, 0, RestoreTerms.NONE));
    assertEquals(name, start("", "new"));
  }

  @ParameterizedTest
  @CsvSource({
    "3, true,  true,  false, ACTIVE, true",
    "1, true,  true,  false, ACTIVE, false",
    "3, false, true,  false, ACTIVE, false",
    "3, true,  false, false, ACTIVE, false",
    "3, true,  true,  true,  ACTIVE, false",
    "3, true,  true,  false, PAUSED, false"
  })
  void onlyTheUnusedClusterOfATemplateIsGivenUp(
      int size, boolean copy, boolean unused, boolean sameUrl, Stance stance, boolean givenUp)
      throws E2dException {
    String url = sameUrl ? Observations.PEER_URL : "http://127.0.0.1:2380";
    Member sole = new Member(7, "e2d-template", List.of(url), List.of(), false);
    Ballot ballot =
        new Ballot(
            1,
            "token-1",
            List.of(new Ballot.InitialMember(sole.name(), url)),
            "",
            0,
            0,
            RestoreTerms.NONE);
    NodeState bootstrapped =
        NodeState.NEW.withName(sole.name()).withVote(ballot).withHeldData(true);
    bench.state = bootstrapped.withStance(stance);
    bench.onDisk =
        new DataDescriptor(
            DataDescriptor.State.INTACT, 1, 7, sole.name(), 2, 2, 5, 1, List.of(sole), "");
    bench.unused = unused;
    spec = ClusterSpec.of(size, "token", MINUTE, MINUTE).withDataOfAnotherMachine(copy);

    String name = start("", "copy");

    assertEquals(givenUp, bench.onDisk.isAbsent());
    assertEquals(givenUp, !name.equals(sole.name()));
    assertEquals(
        givenUp ? NodeState.NEW.withName(name, "copy") : bootstrapped.withStance(stance),
        bench.state);
  }

  @Test
  void configuredNameStaysWhenItIsNoLongerConfigured() throws E2dException {
    start("", "old");
    assertEquals("db1", start("db1", "old"));
    assertEquals("db1", start("", "new"));
  }
}
