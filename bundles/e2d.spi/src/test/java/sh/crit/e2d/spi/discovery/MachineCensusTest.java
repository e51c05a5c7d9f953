package sh.crit.e2d.spi.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;

class MachineCensusTest {
  private final List<String> listed = new ArrayList<>(List.of("1@own"));
  private final Map<String, String> matches = new HashMap<>();
  private boolean denied = true;
  private boolean partial;
  private ErrorCode failure;
  private long nanos;
  private int lists;
  private int lookups;
  private final MachineCensus census =
      new MachineCensus(
          Duration.ofSeconds(15),
          () -> nanos,
          this::list,
          (search, scope, key) -> {
            lookups++;
            if (failure != null) {
              throw search.failure(failure, "fails");
            }
            return denied;
          });

  private void list(PeerSearch search) throws E2dException {
    lists++;
    listed.forEach(id -> search.describe(id, Optional.empty(), null, State.RUNNING));
    if (partial) {
      search.mayLack(search.failure(ErrorCode.UNREACHABLE, "lacks a zone"));
    }
  }

  private boolean goneAt(int second, String id) throws E2dException {
    nanos = Duration.ofSeconds(second).toNanos();
    PeerSearch search =
        new PeerSearch(
            new DiscoveryProvider.Query(matches, 1, Duration.ofMinutes(1)), "test", "Cloud");
    return census.machines(search, Set.of(id)).contains(CloudMachine.gone(id));
  }

  @Test
  void twoDenialsTenSecondsApartAreProofUntilTheMachineIsListed() throws Exception {
    assertFalse(goneAt(0, "2@own"));
    assertFalse(goneAt(9, "2@own"));
    assertTrue(goneAt(10, "2@own"));
    assertTrue(goneAt(100, "2@own"));
    assertEquals(2, lookups);
    listed.add("2@own");
    assertFalse(goneAt(200, "2@own"));
  }

  @Test
  void aNewMachineThatAppearsLateIsNotGone() throws Exception {
    assertFalse(goneAt(0, "2@own"));
    denied = false;
    assertFalse(goneAt(10, "2@own"));
    denied = true;
    assertFalse(goneAt(100, "2@own"));
  }

  @Test
  void onlyTheScopeOfAListedMachineIsAsked() throws Exception {
    listed.add("3");
    for (String id : List.of("1@own", "2@other", "2", "2@")) {
      assertFalse(goneAt(0, id));
    }
    listed.clear();
    assertFalse(goneAt(20, "2@own"));
    assertEquals(0, lookups);
  }

  @Test
  void aFailureProvesNothing() throws Exception {
    assertFalse(goneAt(0, "2@own"));
    failure = ErrorCode.UNREACHABLE;
    assertFalse(goneAt(10, "2@own"));
    failure = ErrorCode.CANCELLED;
    assertThrows(E2dException.class, () -> goneAt(20, "2@own"));
  }

  @Test
  void aPartOfTheMachinesIsNoAnswer() {
    partial = true;
    assertThrows(E2dException.class, () -> goneAt(0, "2@own"));
    partial = false;
    listed.add("");
    assertThrows(E2dException.class, () -> goneAt(0, "2@own"));
  }

  @Test
  void anHourOfWaitingTakesFewRequests() throws Exception {
    denied = false;
    for (int second = 0; second < 3600; second += 5) {
      assertFalse(goneAt(second, "2@own"));
    }
    assertEquals(List.of(240, 60), List.of(lists, lookups));
  }

  @Test
  void otherMatchesAreListedAtOnce() throws Exception {
    goneAt(0, "1@own");
    matches.put("cluster", "other");
    goneAt(0, "1@own");
    assertEquals(2, lists);
  }

  @Test
  void discoveryAlwaysListsAndSharesOnlyACompleteList() throws Exception {
    DiscoveryProvider.Query query = new DiscoveryProvider.Query(matches, 1, Duration.ofMinutes(1));
    partial = true;
    assertThrows(E2dException.class, () -> census.discover(new PeerSearch(query, "test", "Cloud")));
    assertThrows(E2dException.class, () -> goneAt(0, "1@own"));
    partial = false;
    census.discover(new PeerSearch(query, "test", "Cloud"));
    census.discover(new PeerSearch(query, "test", "Cloud"));
    assertFalse(goneAt(0, "1@own"));
    assertEquals(4, lists);
  }
}
