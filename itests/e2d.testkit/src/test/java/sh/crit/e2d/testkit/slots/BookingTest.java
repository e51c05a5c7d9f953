package sh.crit.e2d.testkit.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BookingTest {
  @Slots(Slots.CLUSTER)
  private static final class OfThree {}

  @Test
  void theRunningClassHasOneSlotUnlessItAsksForMore() {
    assertEquals(new Booking("BookingTest", 1), Booking.current());
  }

  @Test
  void anApplianceWithoutASlotIsRefusedWithTheRemedy() {
    Booking booking = Booking.of(OfThree.class);
    booking.require(3);

    String said = assertThrows(AssertionError.class, () -> booking.require(4)).getMessage();

    assertTrue(said.startsWith("OfThree ") && said.endsWith("@Slots(4)"), said);
  }
}
