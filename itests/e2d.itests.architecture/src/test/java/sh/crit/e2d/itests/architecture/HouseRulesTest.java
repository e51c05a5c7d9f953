package sh.crit.e2d.itests.architecture;

import static sh.crit.e2d.itests.architecture.RuleViolations.assertReports;

import org.junit.jupiter.api.Test;
import sh.crit.e2d.itests.architecture.fixture.core.KeepsAPool;
import sh.crit.e2d.itests.architecture.fixture.core.LogsToTheJdk;
import sh.crit.e2d.itests.architecture.fixture.core.LooksAtTheClock;
import sh.crit.e2d.itests.architecture.fixture.core.PrintsStackTraces;
import sh.crit.e2d.itests.architecture.fixture.core.Sleeper;
import sh.crit.e2d.itests.architecture.fixture.core.SpeaksToTheTerminal;
import sh.crit.e2d.itests.architecture.fixture.core.UsesTheCommonPool;

class HouseRulesTest {

  @Test
  void onlyTheCommandLineWritesToATerminal() {
    HouseRules.noStandardStreams().check(CodeBase.SHIPPED);
    assertReports(HouseRules.noStandardStreams(), SpeaksToTheTerminal.class, "System.out");
    assertReports(HouseRules.noStandardStreams(), PrintsStackTraces.class, "printStackTrace");
  }

  @Test
  void onlyTheLauncherUsesTheLogOfTheJdk() {
    HouseRules.noJdkLogging().check(CodeBase.SHIPPED);
    assertReports(HouseRules.noJdkLogging(), LogsToTheJdk.class, "java.util.logging.Logger");
  }

  @Test
  void noStaticPools() {
    HouseRules.noStaticThreads().check(CodeBase.SHIPPED);
    assertReports(HouseRules.noStaticThreads(), KeepsAPool.class, "POOL");
  }

  @Test
  void coreUsesNoOwnClockOrRandomNumbers() {
    HouseRules.timeAndChanceAreInjected().check(CodeBase.SHIPPED);
    assertReports(
        HouseRules.timeAndChanceAreInjected(), LooksAtTheClock.class, "currentTimeMillis");
  }

  @Test
  void nothingRunsInTheCommonPool() {
    HouseRules.noCommonPool().check(CodeBase.SHIPPED);
    assertReports(HouseRules.noCommonPool(), UsesTheCommonPool.class, "runAsync");
  }

  @Test
  void testsDoNotSleep() {
    HouseRules.noSleep().check(CodeBase.TESTS);
    assertReports(HouseRules.noSleep(), Sleeper.class, "Thread.sleep");
  }
}
