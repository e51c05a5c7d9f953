package sh.crit.e2d.plugins.internal.check;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Version;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.Jar;

/** Checks of jars, without a framework. */
class JarCheckTest {
  private static final String DISCOVERY = "sh.crit.e2d.spi.discovery";

  @TempDir Path dir;
  private Path file;
  private JarCheck jarCheck;
  private long free = 1L << 40;

  @BeforeEach
  void createCheck() {
    file = dir.resolve("a.jar");
    PluginPlatform here =
        new PluginPlatform(
            Map.of(DISCOVERY, new Version(1, 0, 0)),
            List.of(
                Map.of(
                    "osgi.ee", "JavaSE", "version", List.of(new Version("11"), new Version("17")))),
            17);
    jarCheck = new JarCheck(dir.resolve("copies"), here, beside -> free);
  }

  private static Jar jar() {
    return Jar.bundle("a.b", "1.2.3").text("some/text", "text ".repeat(2000));
  }

  private CheckResult result() {
    return jarCheck.check(file, Optional.empty());
  }

  private CheckResult.Refused refused() {
    return assertInstanceOf(CheckResult.Refused.class, result());
  }

  @Test
  void acceptsAValidBundleAsACopy() throws IOException {
    jar()
        .header("E2D-Discovery-Types", "dns/a;needs=name;takes=port+server,dns/srv;needs=name")
        .header("E2D-Storage-Schemes", "gs, azblob")
        .write(file);
    byte[] bytes = Files.readAllBytes(file);
    CheckResult.Accepted accepted = assertInstanceOf(CheckResult.Accepted.class, result());
    Files.delete(file);

    assertEquals("a.b", accepted.identity().symbolicName());
    assertEquals(new Version("1.2.3"), accepted.identity().version());
    assertEquals(
        List.of("discovery dns/a", "discovery dns/srv", "storage gs", "storage azblob"),
        accepted.identity().provides());
    assertTrue(Arrays.equals(bytes, Files.readAllBytes(accepted.copy())));

    jarCheck.keepOnly(Set.of(accepted.copy()));
    assertTrue(Files.exists(accepted.copy()));
    jarCheck.keepOnly(Set.of());
    assertFalse(Files.exists(accepted.copy()));
  }

  @Test
  void waitsForEveryIncompleteJar() throws IOException {
    byte[] whole = Files.readAllBytes(jar().write(file));
    for (int length = 0; length < whole.length; length += 1 + whole.length / 60) {
      Files.write(file, Arrays.copyOf(whole, length));
      CheckResult.Refused refused = refused();
      assertEquals(State.INCOMPLETE, refused.state(), length + ": " + refused.reason());
      String why = length == 0 ? "is empty; waiting" : "its end is missing";
      assertTrue(refused.reason().contains(why), refused.reason());
    }
  }

  /** The JDK would read all of it into memory. */
  @Test
  void doesNotReadAHugeIndex() throws IOException {
    byte[] whole = Files.readAllBytes(jar().write(file));
    int size = whole.length - 10;
    whole[size + 2] = 0;
    whole[size + 3] = 0x10;
    Files.write(file, whole);
    assertTrue(refused().reason().contains("has an index of 2684"), refused().reason());
  }

  /** A copy would fill the disk; the file is sparse here. */
  @Test
  void doesNotCopyAFileThatIsTooLarge() throws IOException {
    jar().write(file);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(1), 1L << 40);
    }
    assertTrue(refused().reason().contains("has 1099511627777 bytes; at most"), refused().reason());
    assertFalse(Files.exists(dir.resolve("copies")));
  }

  @Test
  void copyLeavesEnoughSpaceForEtcd() throws IOException {
    long size = Files.size(jar().write(file));
    free = 10 * size - 1;
    assertTrue(
        refused().reason().contains("more than a tenth of the free space"), refused().reason());
    assertEquals(Optional.empty(), refused().digest(), "tried again");

    free++;
    assertInstanceOf(CheckResult.Accepted.class, result());
  }

  /** Reading a directory fails after the copy has begun, like writing to a full disk. */
  @Test
  void removesAnIncompleteCopy() throws IOException {
    Files.createDirectory(file);

    assertTrue(refused().reason().startsWith("cannot be copied"), refused().reason());
    assertArrayEquals(new String[0], dir.resolve("copies").toFile().list());
  }

  /** The index is there, as in a copy with missing parts. */
  @Test
  void detectsEveryChangedByte() throws IOException {
    byte[] whole = Files.readAllBytes(jar().write(file));
    int undetected = 0;
    Set<Integer> sizes = new TreeSet<>();
    for (int at = 0; at < whole.length; at++) {
      byte[] other = whole.clone();
      other[at] ^= 0x10;
      Files.write(file, other);
      if (result() instanceof CheckResult.Accepted accepted) {
        undetected++;
        assertEquals("a.b", accepted.identity().symbolicName());
        try (JarFile jar = new JarFile(accepted.copy().toFile())) {
          for (JarEntry entry : Collections.list(jar.entries())) {
            sizes.add(jar.getInputStream(entry).readAllBytes().length);
          }
        }
      }
    }
    // Changes of times and similar fields are not detected.
    assertTrue(undetected < whole.length / 2, undetected + " of " + whole.length);
    assertEquals(Set.of(10_000, 101), sizes);
  }

  @Test
  void detectsAWrongChecksum() throws IOException {
    byte[] whole = Files.readAllBytes(jar().write(file));
    byte[] name = "some/text".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    int last = lastIndex(whole, name);
    // In the index the checksum is 30 bytes before the name.
    whole[last - 30] ^= 1;
    Files.write(file, whole);

    assertEquals(State.REFUSED, refused().state());
    assertTrue(refused().reason().contains("checksum of some/text"), refused().reason());
  }

  private static int lastIndex(byte[] in, byte[] what) {
    for (int at = in.length - what.length; at >= 0; at--) {
      if (Arrays.equals(Arrays.copyOfRange(in, at, at + what.length), what)) {
        return at;
      }
    }
    throw new AssertionError("not there");
  }

  @Test
  void refusesAFileThatIsNotAJarAtOnce() throws IOException {
    Files.writeString(file, "<html>404 not found</html>");

    assertEquals(State.REFUSED, refused().state());
    assertTrue(refused().reason().startsWith("is not a jar"), refused().reason());
  }

  @Test
  void refusesAJarThatIsNotABundle() throws IOException {
    Jar.plain().text("a", "b").write(file);
    assertTrue(refused().reason().contains("no Bundle-SymbolicName"), refused().reason());

    jar().without("Bundle-ManifestVersion").write(file);
    assertTrue(refused().reason().contains("no Bundle-ManifestVersion: 2"), refused().reason());

    jar().without("Bundle-Version").write(file);
    assertTrue(refused().reason().contains("has no Bundle-Version"), refused().reason());

    jar().header("Bundle-Version", "one").write(file);
    assertTrue(refused().reason().contains("'one' is not a version"), refused().reason());

    jar().header("Fragment-Host", "system.bundle;extension:=framework").write(file);
    assertTrue(refused().reason().contains("is a fragment of system.bundle"), refused().reason());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "sh.crit.e2d.spi.discovery;version=\"[2,3)\" | needs sh.crit.e2d.spi.discovery"
            + " [2,3), but this e2d has 1.0.0; an update of the plugin or of e2d is needed",
        "org.x;version=1,sh.crit.e2d.spi.nowhere | needs sh.crit.e2d.spi.nowhere, which"
            + " this e2d does not have; an update of the plugin or of e2d is needed",
        "sh.crit.e2d.spi.discovery;version=\"[1.0,1.1)\" | ``",
        "sh.crit.e2d.spi.discovery;version=\"[2,3)\";resolution:=optional | ``",
        "no.such.thing | ``",
      })
  void importsOfOtherInterfaceVersionsAreRefused(String imports, String reason) throws IOException {
    jar().header("Import-Package", imports).write(file);

    assertEquals(reason, result() instanceof CheckResult.Refused refused ? refused.reason() : "");
  }

  @ParameterizedTest
  @CsvSource({
    "Appliance, health, HealthView, ''",
    "Appliance, space, HealthView, sh.crit.e2d.api.service.Appliance.space",
    "Appliance, health, StatusView, sh.crit.e2d.api.service.Appliance.health",
    "Snapshots, health, HealthView, sh.crit.e2d.api.service.Snapshots",
    "Appliance, plan, PlanView, 'sh.crit.e2d.api.service.Appliance.plan, sh.crit.e2d.api.service.PlanView'"
  })
  void namesTheApiThatAClassUsesAndIsMissing(
      String owner, String method, String result, String missing) throws IOException {
    String api = "sh.crit.e2d.api.service";
    byte[] caller =
        ClassFile.of()
            .build(
                ClassDesc.of("Caller"),
                type ->
                    type.withVersion(ClassFile.JAVA_17_VERSION, 0)
                        .constantPool()
                        .interfaceMethodRefEntry(
                            ClassDesc.of(api, owner),
                            method,
                            MethodTypeDesc.of(ClassDesc.of(api, result))));
    jar().entry("Caller.class", caller).write(file);

    assertEquals(
        missing.isEmpty() ? "" : "needs " + missing + ", which this e2d does not have",
        result() instanceof CheckResult.Refused refused ? refused.reason().split(";", 2)[0] : "");
  }

  /** Others would use the plugin's classes instead of e2d's. */
  @Test
  void refusesExportsOfTheE2dProcessesPackages() throws IOException {
    jar().header("Export-Package", "a.b;version=1.0," + DISCOVERY + ";version=1.9").write(file);
    assertEquals(
        "exports " + DISCOVERY + ", which belongs to e2d; build it without that export",
        refused().reason());

    jar().header("Export-Package", "a.b;version=1.0").write(file);
    assertInstanceOf(CheckResult.Accepted.class, result());
  }

  @Test
  void refusesAManifestThatIsTooLarge() throws IOException {
    jar().header("X-Much", "much ".repeat(300_000)).write(file);
    assertTrue(refused().reason().startsWith("has a manifest of "), refused().reason());
  }

  @Test
  void refusesANewerJavaVersion() throws IOException {
    jar()
        .header("Require-Capability", "osgi.ee;filter:=\"(&(osgi.ee=JavaSE)(version=21))\"")
        .write(file);
    assertTrue(refused().reason().contains("this e2d runs on Java 17"), refused().reason());

    byte[] newer = {(byte) 0xca, (byte) 0xfe, (byte) 0xba, (byte) 0xbe, 0, 0, 0, 65};
    jar().entry("x/Y.class", newer).write(file);
    assertTrue(refused().reason().contains("classes for Java 21"), refused().reason());

    newer[7] = 61;
    jar()
        .header("Require-Capability", "osgi.ee;filter:=\"(&(osgi.ee=JavaSE)(version=17))\"")
        .entry("x/Y.class", newer)
        .write(file);
    assertInstanceOf(CheckResult.Accepted.class, result());
  }

  @Test
  void missingFileHasNoDigest() {
    CheckResult.Refused refused = refused();

    assertEquals(State.REFUSED, refused.state());
    assertEquals(Optional.empty(), refused.digest());
    assertNotEquals("", refused.reason());
  }
}
