package sh.crit.e2d.testkit.slots;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Lets each test class wait for its {@link Slots} before it begins. The system property {@code
 * e2d.test.slotFile} names the file that all JVMs of the build share, and {@code e2d.test.slots}
 * replaces the number of seats that follows from the machine.
 */
public final class SlotKeeper implements TestExecutionListener {
  private TestIdentifier holder;
  private Closeable slots;

  @Override
  public synchronized void executionStarted(TestIdentifier test) {
    if (holder != null || !(test.getSource().orElse(null) instanceof ClassSource source)) {
      return;
    }
    Booking booking = Booking.of(source.getJavaClass());
    Booking.begin(booking);
    String file = System.getProperty("e2d.test.slotFile", "");
    int size = Integer.getInteger("e2d.test.slots", SlotPool.slotsOfThisMachine());
    try {
      slots = file.isEmpty() ? () -> {} : new SlotPool(Path.of(file), size).take(booking.slots());
      holder = test;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (test.equals(holder)) {
      holder = null;
      try {
        slots.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
