package sh.crit.e2d.itests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Rules for the code of all bundles. */
final class HouseRules {

  private static final Set<String> STREAMS = Set.of("out", "err");
  private static final Set<Class<?>> SLEEPERS = Set.of(Thread.class, TimeUnit.class);

  private HouseRules() {}

  /** Bundles log their messages; only the command line writes to a terminal. */
  static ArchRule noStandardStreams() {
    return noClasses()
        .that(areOutsideTheLauncher())
        .should()
        .accessTargetWhere(
            describe(
                "standard streams or stack traces printed there", HouseRules::writesToTheTerminal));
  }

  /** Only the launcher uses the JDK's log, to forward the messages of libraries to ours. */
  static ArchRule noJdkLogging() {
    return noClasses()
        .that(areOutsideTheLauncher())
        .should()
        .dependOnClassesThat()
        .resideInAPackage("java.util.logging..");
  }

  /**
   * A static pool survives its bundle: after an update its threads keep the bundle's classes in
   * memory.
   */
  static ArchRule noStaticThreads() {
    return fields()
        .that(
            DescribedPredicate.<JavaField>describe(
                "hold threads", field -> holdsThreads(field.getRawType())))
        .should()
        .notHaveModifier(JavaModifier.STATIC)
        // A code base without such a field is valid; the fixture shows that the rule finds one.
        .allowEmptyShould(true);
  }

  /**
   * The simulator runs core in virtual time. So core gets its clock and random numbers only where
   * it is assembled, and through its scheduler.
   */
  static ArchRule timeAndChanceAreInjected() {
    DescribedPredicate<JavaClass> ofCore =
        DescribedPredicate.describe(
            "belong to core", type -> CodeBase.bundleOf(type).filter("core"::equals).isPresent());
    return noClasses()
        .that(ofCore)
        .and()
        .resideOutsideOfPackage("..core.internal.osgi..")
        .and()
        .haveSimpleNameNotEndingWith("Scheduler")
        .should()
        .accessTargetWhere(describe("clock or chance", BrainPurity::readsClockOrChance))
        // Only empty while the bundle is: LayersTest detects a core with code that was not
        // imported.
        .allowEmptyShould(CodeBase.SHIPPED.stream().noneMatch(ofCore));
  }

  /**
   * On two CPUs, Java's common pool has one thread. While a task waits there, no process is seen to
   * end, and no HTTP answer arrives.
   */
  static ArchRule noCommonPool() {
    return noClasses()
        .should()
        .accessTargetWhere(describe("the common pool", HouseRules::usesTheCommonPool));
  }

  /** A test that sleeps is slow or wrong, usually both. */
  static ArchRule noSleep() {
    return noClasses().should().accessTargetWhere(describe("a sleep", HouseRules::sleeps));
  }

  private static DescribedPredicate<JavaClass> areOutsideTheLauncher() {
    return DescribedPredicate.describe(
        "are outside the launcher",
        type -> CodeBase.bundleOf(type).filter("launcher"::equals).isEmpty());
  }

  private static boolean writesToTheTerminal(AccessTarget target) {
    if (target.getOwner().isEquivalentTo(System.class)) {
      return STREAMS.contains(target.getName());
    }
    return target.getName().equals("printStackTrace")
        && target.getOwner().isAssignableTo(Throwable.class);
  }

  private static boolean holdsThreads(JavaClass type) {
    return List.of(Executor.class, Thread.class).stream().anyMatch(type::isAssignableTo);
  }

  private static boolean usesTheCommonPool(AccessTarget target) {
    String name = target.getName();
    return target.getOwner().getPackageName().startsWith("java.")
        && (name.matches("parallel(Stream)?|commonPool")
            || (name.matches("(run|supply|then.*|whenComplete|handle)Async")
                && !target.getFullName().endsWith("Executor)")));
  }

  private static boolean sleeps(AccessTarget target) {
    String name = target.getName();
    return (name.equals("sleep") && SLEEPERS.stream().anyMatch(target.getOwner()::isEquivalentTo))
        || (name.startsWith("park") && target.getOwner().isEquivalentTo(LockSupport.class));
  }

  private static DescribedPredicate<JavaAccess<?>> describe(
      String words, Predicate<AccessTarget> matches) {
    return DescribedPredicate.describe(words, access -> matches.test(access.getTarget()));
  }
}
