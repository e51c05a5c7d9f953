package sh.crit.e2d.itests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows on tiny jars which changes {@link ReleasedApiTest} lets through. */
class ExportedApiTest {

  private static final String IMPORTS =
      """
      import java.lang.annotation.*;
      import java.util.*;
      import org.osgi.annotation.bundle.*;
      import org.osgi.annotation.versioning.*;
      """;

  private static final PromisedApi EVERYTHING = new PromisedApi(Set.of("p"), Map.of());

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class A { public void m() {} } | class A {} | has lost void m()
          class A { public void m() {} } | class A { protected void m() {} } | has lost void m()
          class A { public void m() {} } | class A { public static void m() {} } | has lost void m()
          class A { public void m() {} } | class A { public final void m() {} } | has lost the ability to override m()
          class A { public int f; } | class A {} | has lost int f
          class A {} | class B {} | is gone
          class A {} | final class A {} | has lost the ability to be extended
          class A {} | abstract class A {} | has lost the ability to be instantiated
          class A implements Cloneable {} | class A {} | has lost the supertype java.lang.Cloneable
          class A<T> {} | class A<T extends Number> {} | has lost the declaration static class p.O.A<T>
          enum A { X, Y } | enum A { X } | has lost static final p.O.A Y
          record A(int x) {} | record A(int x, int y) {} | has lost A(int)
          interface A { int F = 1; } | interface A { int F = 2; } | has lost static final int F = 1
          interface A { int m(); } | interface A { long m(); } | has lost int m()
          interface A { Set<A> m(); } | interface A { Set<O> m(); } | has lost java.util.Set<p.O.A> m()
          interface A { void m(); } | interface A { void m() throws Exception; } | has lost void m()
          interface A { void m(int... x); } | interface A { void m(int[] x); } | has lost void m(int...)
          interface A { static void m() {} } | interface A extends B {} interface B { static void m() {} } | has lost static void m()
          interface A {} | sealed interface A {} record B() implements A {} | has lost the ability to be extended
          interface A {} | interface A extends Runnable {} | needs a default for void run()
          interface A { default void m() {} } | interface A { void m(); } | needs a default for void m()
          interface A {} | @ProviderType interface A {} | has lost the ability to be extended
          @ProviderType interface A { void m(); } | @ProviderType interface A {} | has lost void m()
          @ConsumerType interface A {} | @ConsumerType interface A { void m(); } | needs a default for void m()
          @ConsumerType interface A {} | @ProviderType interface A {} | is no longer a @ConsumerType
          abstract class A {} | abstract class A { abstract void m(); } | needs a default for void m()
          @interface A {} | @interface A { int m(); } | needs a default for int m()
          @interface A {} | @Target(ElementType.TYPE) @interface A {} | has lost the target FIELD
          @Inherited @interface A {} | @interface A {} | has lost @java.lang.annotation.Inherited
          """)
  void aBreakIsNamed(String old, String now, String why) throws IOException {
    List<String> found = library("1.1.0", now).violationsOf(library("1.0.0", old), EVERYTHING);
    assertTrue(found.stream().anyMatch(line -> line.startsWith("p.O.A " + why)), found::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          interface A {} | interface A { default void m() {} } | A has gained void m()
          interface A { void m(); } | interface A { default void m() {} } | A has gained a default for void m()
          interface A { void m(); } | interface A extends B {} interface B { void m(); } | A has gained the supertype p.O.B
          @ProviderType interface A {} | @ProviderType interface A { void m(); } | A has gained void m()
          enum A { X } | enum A { X, Y } | A has gained static final p.O.A Y
          record A() {} | record A(int x) { public A() { this(0); } } | A has gained int x()
          @interface A {} | @interface A { int m() default 0; } | A has gained int m()
          """)
  void anAdditionOnlyNeedsANewMinorVersion(String old, String now, String why) throws IOException {
    ExportedApi released = library("1.0.0", old);
    assertEquals(List.of(), library("1.1.0", now).violationsOf(released, EVERYTHING));
    List<String> found = library("1.0.1", now).violationsOf(released, EVERYTHING);
    assertTrue(found.contains("p needs the version 1.1.0, because p.O." + why), found::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class A { int f; private class B {} } | class A { void m() {} }
          record A() {} | record A() { public int hashCode() { return 0; } }
          interface A {} | @ConsumerType interface A {}
          interface A {} | interface A {} interface B {}
          """)
  void otherChangesNeedNoNewVersion(String old, String now) throws IOException {
    assertEquals(List.of(), library("1.0.0", now).violationsOf(library("1.0.0", old), EVERYTHING));
  }

  /** The manual shows A, whose method n is internal, and users only read R. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          record Unused(int z) {} | '' |
          record Unused(int z) {} | record Unused(int z, int y) {} |
          interface Internal {} | interface Internal { void m(); } |
          Internal n(); | void other(); |
          R(int x) | R(int x, int y) |
          R(int x) | R(int y) | p.O.R has lost int x()
          List<B> m(); | '' | p.O.A has lost java.util.List<p.O.B> m()
          record C(R r) | record C(R r, int y) | p.O.C has lost C(p.O.R)
          """)
  void onlyWhatTheShownTypesNeedIsPromised(String before, String after, String why)
      throws IOException {
    String old =
        """
        @ProviderType interface A { List<B> m(); Internal n(); }
        sealed interface B {} record C(R r) implements B {} record R(int x) {}
        interface Internal {} record Unused(int z) {}
        """;
    String now = old.replace(before, after);
    PromisedApi promise =
        new PromisedApi(
            Set.of("p.O.A"),
            Map.of("p.O.A", PromisedApi.methods("m"), "p.O.R", PromisedApi.NO_CONSTRUCTORS));
    List<String> found = library("1.0.0", now).violationsOf(library("1.0.0", old), promise);
    assertEquals(why, found.isEmpty() ? null : found.get(0));
  }

  @ParameterizedTest
  @CsvSource({"2.1.0", "1.0.0"})
  void aVersionOutsideTheImportedRangeExcusesNothing(String version) throws IOException {
    assertEquals(
        List.of(
            "p.O.A is gone",
            "p has the version " + version + ", which plugins for 1.1.0 do not import"),
        library(version, "").violationsOf(library("1.1.0", "class A {}"), EVERYTHING));
  }

  @Test
  void anExportMustStay() throws IOException {
    ExportedApi released = library("1.0.0", "");
    List<String> lost = List.of("p is no longer exported");
    assertEquals(lost, api("", "", "p", "").violationsOf(released, EVERYTHING));
    assertEquals(lost, api("", "@Export", "q", "").violationsOf(released, EVERYTHING));
    assertEquals(
        lost,
        api("Bundle-SymbolicName: b\n", "@Export", "p", "").violationsOf(released, EVERYTHING));
  }

  @Test
  void theManifestTellsWhatABundleExports() throws IOException {
    String manifest =
        "Bundle-SymbolicName: b\nExport-Package: p;uses:=\"x,y\";version=\"1.2.0\",q\n";
    ExportedApi bundle = api(manifest, "", "p", "");
    assertEquals(List.of("p", "q"), List.copyOf(bundle.packages().keySet()));
    assertEquals(library("1.2.0", "").packages().get("p"), bundle.packages().get("p"));
  }

  @Test
  void havingNothingToCompareWithIsAFailure() throws IOException {
    ExportedApi empty = api("", "", "p", "");
    assertEquals(
        List.of("the release exports nothing to compare with"),
        empty.violationsOf(empty, EVERYTHING));
    assertThrows(NoSuchFileException.class, () -> ApiReader.read(directory.resolve("no.jar")));
  }

  private ExportedApi library(String version, String types) throws IOException {
    return api("", "@Export @Version(\"" + version + "\")", "p", types);
  }

  /** Builds and reads a jar of one package. The types are public as members of an interface. */
  private ExportedApi api(String manifest, String marks, String name, String types)
      throws IOException {
    Path work = Files.createTempDirectory(directory, "jar");
    String head = " package " + name + ";" + IMPORTS;
    Path info = Files.writeString(work.resolve("package-info.java"), marks + head);
    Path code =
        Files.writeString(work.resolve("O.java"), head + "public interface O {" + types + "}");
    Path jar = work.resolve("api.jar");
    run("javac", "-proc:none", "-cp", ApiReader.ANNOTATIONS, "-d", work, info, code);
    run("jar", "cfm", jar, Files.writeString(work.resolve("manifest"), manifest), "-C", work, name);
    return ApiReader.read(jar);
  }

  private static void run(String tool, Object... arguments) {
    StringWriter log = new StringWriter();
    PrintWriter out = new PrintWriter(log);
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    assertEquals(0, ToolProvider.findFirst(tool).orElseThrow().run(out, out, words), log::toString);
  }
}
