package sh.crit.e2d.itests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Users may implement a {@link ConsumerType}. A {@link ProviderType} is for e2d to implement, and
 * bnd ties a bundle that does so to one minor version of the package. Only the packages for plugins
 * and e2db need these marks.
 */
class InterfaceRolesTest {

  @ParameterizedTest
  @ValueSource(strings = {"spi.command", "spi.discovery", "spi.http", "spi.storage", "db"})
  void everyInterfaceForUsersSaysWhoImplementsIt(String name) {
    List<JavaClass> interfaces =
        CodeBase.SHIPPED.stream()
            .filter(type -> type.getName().startsWith("sh.crit.e2d." + name + "."))
            .filter(type -> CodeBase.bundleOf(type).filter(name::startsWith).isPresent())
            .filter(type -> type.isInterface() && !type.isAnnotation() && exported(type))
            .filter(type -> !type.reflect().isSealed())
            .toList();
    assertFalse(interfaces.isEmpty());
    assertEquals(
        List.of(),
        interfaces.stream()
            .filter(type ->
                type.isAnnotatedWith(ConsumerType.class)
                    == type.isAnnotatedWith(ProviderType.class))
            .map(JavaClass::getName)
            .toList(),
        "each needs either @ConsumerType, if users may implement it, or @ProviderType");
  }

  private static boolean exported(JavaClass type) {
    return (type.getModifiers().contains(JavaModifier.PUBLIC)
            || type.getModifiers().contains(JavaModifier.PROTECTED))
        && type.getEnclosingClass()
            .map(InterfaceRolesTest::exported)
            .orElseGet(() -> type.getPackage().isAnnotatedWith(Export.class));
  }
}
