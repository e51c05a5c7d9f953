package sh.crit.e2d.itests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static sh.crit.e2d.itests.architecture.RuleViolations.assertReports;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.itests.architecture.fixture.brain.ImpureThoughts;
import sh.crit.e2d.itests.architecture.fixture.brain.PureThoughts;

class BrainPurityTest {

  @Test
  void theBrainDecidesFromItsArgumentsAlone() {
    BrainPurity.pure().check(CodeBase.SHIPPED);
  }

  /** Unlike the brain, the module may use hash maps, because their order decides nothing there. */
  @Test
  void theOwnershipRulesUseNoClockFileOrThread() {
    noClasses()
        .that()
        .resideInAPackage("sh.crit.e2d.ownership..")
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "reads a clock", access -> BrainPurity.readsClockOrChance(access.getTarget())))
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching(
            "java\\.(io|nio\\.file\\.Files|nio\\.channels|net\\.(?!URI$)|util\\.concurrent|lang\\.Thread).*")
        .check(CodeBase.SHIPPED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "System.nanoTime()",
        "Instant.now()",
        "java.time.Clock",
        "UUID.randomUUID()",
        "java.nio.file.Path",
        "java.lang.Thread",
        "java.util.HashMap",
        "Set.of(",
        "Map.copyOf(",
        "Collectors.toMap(",
        "Collectors.toSet("
      })
  void findsEveryViolation(String way) {
    assertReports(BrainPurity.pure(), ImpureThoughts.class, way);
  }

  @Test
  void allowsOrderedCollections() {
    assertFalse(
        BrainPurity.pure()
            .evaluate(new ClassFileImporter().importClasses(PureThoughts.class))
            .hasViolation());
  }
}
