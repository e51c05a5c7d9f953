package sh.crit.e2d.testkit.slots;

/** The seats that a test class has declared, against which a harness checks what it starts. */
public record Booking(String testClass, int slots) {
  private static volatile Booking current = new Booking("code outside of a test class", 1);

  static Booking of(Class<?> testClass) {
    Slots declared = testClass.getAnnotation(Slots.class);
    return new Booking(testClass.getSimpleName(), declared == null ? 1 : declared.value());
  }

  static void begin(Booking booking) {
    current = booking;
  }

  /** Returns the booking of the class that runs in this JVM. */
  public static Booking current() {
    return current;
  }

  /** Fails unless the class has declared a seat for each of these appliances. */
  public void require(int appliances) {
    if (appliances > slots) {
      throw new AssertionError(
          "%s would run %d appliances at once, but has seats for %d; stop one first, or declare @Slots(%d)"
              .formatted(testClass, appliances, slots, appliances));
    }
  }
}
