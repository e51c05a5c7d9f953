package sh.crit.e2d.ownership.record;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.node.Participant;

/** The owner has served at a, b and c, where empty nodes run now. */
class NetworkCopyTest {
  private static final Map<String, String> ALL = Map.of("a", "A", "b", "B", "c", "C");

  private static boolean isGone(
      Map<String, String> recorded, String address, String fingerprint, String... spares) {
    OwnerRecord record =
        new OwnerRecord(
            ClusterInstance.of(0xc1, 1, "a").on(Map.of("a", "", "b", "", "c", "")),
            recorded,
            OwnerRecord.Reason.TIMELINE,
            0,
            1,
            List.of(),
            List.of(),
            OwnerRecord.Exchange.NONE,
            Map.of(),
            OwnerRecord.Exchange.NONE,
            Map.of(),
            "",
            false,
            0,
            Map.of());
    Map<String, String> present =
        Stream.concat(ALL.keySet().stream(), Stream.of(spares))
            .collect(Collectors.toMap(each -> each, each -> ""));
    Participant.Place place =
        new Participant.Place(
            address,
            fingerprint,
            present,
            Set.of(),
            Duration.ofMinutes(5),
            "",
            address.isEmpty() ? Map.of() : Map.of(address, fingerprint),
            Set.of(),
            Set.of());
    Participant me =
        new Participant(
            ClusterInstance.of(0, 0, ""),
            Participant.Role.EMPTY,
            Participant.Intent.ASK,
            place,
            Participant.Past.NONE);
    return new OwnerMachines(record, me).areGone();
  }

  @Test
  void onlyTheSameMachineProvesAnything() {
    assertTrue(isGone(ALL, "a", "A"));
    assertFalse(isGone(ALL, "a", "another"));
  }

  @Test
  void sparesAskOnlyIfTheyCouldRestoreAlone() {
    assertTrue(isGone(ALL, "d", "D", "d", "e"));
    assertFalse(isGone(ALL, "d", "D", "d", "e", "f"));
  }

  @Test
  void aMemberThatIsNotRecordedYetCountsAsASpare() {
    assertTrue(isGone(Map.of("a", "A"), "b", "B"));
    assertFalse(isGone(Map.of("a", "A"), "b", "B", "d"));
  }

  @Test
  void anOwnerWithoutFingerprintsIsKnownByItsAddresses() {
    assertTrue(isGone(Map.of(), "a", "A"));
  }
}
