package sh.crit.e2d.itests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Holds the structure that the package-info of the bundle for backups describes. */
class BackupStructureTest {
  private static final String ROOT = "sh.crit.e2d.snapshot.internal.";

  @Test
  void theRulesDecideFromTheirArgumentsAlone() {
    classes()
        .that()
        .resideInAPackage(ROOT + "rules")
        .should(BrainPurity.decideFromTheirArgumentsAlone())
        .andShould()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(ROOT + "rules", "sh.crit.e2d.internal.cluster", "java..", "")
        .check(CodeBase.SHIPPED);
  }

  @Test
  void noDependencyPointsUpwards() {
    slices().matching(ROOT + "(*)..").should().beFreeOfCycles().check(CodeBase.SHIPPED);
  }

  @Test
  void onlyTheAssemblyAsksForTheRole() {
    assertEquals(Set.of("StoreParts"), callers(ROOT + "config.BackupSettings", "companion"));
  }

  @Test
  void oneClassDecidesTheRelationToTheHistory() {
    assertEquals(
        Set.of("HistoryTracker"), callers("sh.crit.e2d.ownership.history.HistoryRule", "decide"));
  }

  private static Set<String> callers(String type, String method) {
    return CodeBase.SHIPPED.get(type).getMethodCallsToSelf().stream()
        .filter(call -> call.getName().equals(method))
        .map(call -> call.getOriginOwner().getSimpleName())
        .collect(Collectors.toSet());
  }
}
