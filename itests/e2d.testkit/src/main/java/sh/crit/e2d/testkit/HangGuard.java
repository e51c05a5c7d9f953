package sh.crit.e2d.testkit;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Lets a wait without a limit of its own fail only if something hangs. Awaitility's default of ten
 * seconds would be a bound of real time that no test means to assert.
 */
public final class HangGuard implements TestExecutionListener {
  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
  }
}
