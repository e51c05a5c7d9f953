package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import jdk.security.jarsigner.JarSigner;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;

/** Plugins of one node; each test goes on with what the one before left of it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class PluginsIT {
  private static final String HOST = "127.0.0.1";
  private static final String SPI = "[1.0,2)";
  private static final String NAMED = "discovery: {type: test/peers, matches: {peer: 127.0.0.9}}";

  private Path made;
  private Node node;

  @BeforeAll
  void unpack(@TempDir Path dir) throws IOException {
    made = Files.createDirectory(dir.resolve("made"));
    node =
        Node.of(dir.resolve("node"), Loopback.free(), "")
            .in(Distribution.copy(dir.resolve("home")));
  }

  @AfterAll
  void close() {
    node.close();
  }

  /** No plugin is there, and none is named. */
  @BeforeEach
  void clean() throws IOException {
    node.configure("");
    List<Path> files;
    try (Stream<Path> all = Files.list(Plugins.directory(node))) {
      files = all.filter(file -> file.toString().endsWith(".jar")).toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
    if (node.jvm().isPresent()) {
      files.forEach(file -> Plugins.awaitAbsent(node, file.getFileName().toString()));
    }
  }

  /** The etcd that has to outlive what happens. */
  private ProcessHandle serve() {
    if (node.jvm().isEmpty()) {
      node.start();
    }
    node.awaitServing(1);
    return node.etcd().orElseThrow();
  }

  private static boolean warns(JsonObject status, String... words) {
    String warnings = status.get("warnings").toString();
    return Arrays.stream(words).allMatch(warnings::contains);
  }

  private void drop(Path jar, String file) throws IOException {
    PluginJar.drop(jar, Plugins.directory(node), file);
  }

  private void assertReason(String file, String state, String version, String reason) {
    Plugins.awaitState(
        node, file, state, version, p -> p.get("reason").getAsString().contains(reason));
  }

  @Test
  @Order(2)
  void oneComesChangesAndGoesWhileEtcdServes() throws IOException {
    ProcessHandle etcd = serve();
    // etcd serves before the bundles that it does not need are there.
    await()
        .until(
            () -> node.e2d("plugins").orFail(),
            own -> own.contains("discovery static") && own.contains("discovery aws/tags"));

    // What an earlier test configured may still count for a moment.
    await()
        .until(
            () -> node.e2d("discover"),
            found -> found.out().contains(" static") && !found.out().contains("test/peers"));

    node.configure(NAMED);
    node.awaitStatus(
        "to miss it", s -> warns(s, "is not an available discovery type", "copy that to plugins/"));
    drop(PluginJar.discovery(made, "1.0.0", SPI), "peers.jar");
    Plugins.awaitState(node, "peers.jar", "active", "1.0.0");
    node.awaitStatus("to report no problem", s -> !warns(s, "discovery"));
    String found = node.e2d("discover").orFail();
    assertTrue(found.contains("127.0.0.9:"), found);

    drop(PluginJar.discovery(made, "1.1.0", SPI), "peers.jar");
    Plugins.awaitState(node, "peers.jar", "active", "1.1.0");
    drop(PluginJar.discovery(made, "2.0.0", "[2.0,3)"), "peers.jar");
    assertReason(
        "peers.jar",
        "refused",
        "2.0.0",
        "needs sh.crit.e2d.spi.discovery [2.0,3), but this e2d has 1.");
    assertEquals(1, node.e2d("plugins").exit());
    node.e2d("discover").orFail();

    Files.delete(Plugins.directory(node).resolve("peers.jar"));
    Plugins.awaitAbsent(node, "peers.jar");
    node.awaitStatus(
        "to miss it",
        s -> warns(s, "'test/peers': no bundle provides it; waiting for a plugin in plugins/"));

    assertEquals(etcd.pid(), node.etcd().orElseThrow().pid());
    assertEquals("running", node.status().orElseThrow().get("state").getAsString());
  }

  @Test
  @Order(2)
  void aCommandComesAndGoesWithItsJar() throws Exception {
    serve();
    drop(PluginJar.command(made, "endpoints"), "urls.jar");
    Plugins.awaitState(
        node,
        "urls.jar",
        "active",
        "1.0.0",
        p -> p.get("provides").toString().contains("command endpoints"));

    String urls = node.e2d("endpoints", "--healthy").orFail();
    assertTrue(urls.startsWith("http://" + HOST + ":"), urls);
    assertEquals(urls, shell("e2d:endpoints").orFail());
    String listed = "From plugins\n  endpoints       prints the client URLs of the members\n";
    assertTrue(node.e2d("help").orFail().contains(listed));
    assertTrue(shell("help").orFail().contains(listed));
    assertTrue(shell("help endpoints").orFail().contains("--healthy"));
    assertTrue(offers("end").startsWith("endpoints\t"));
    assertTrue(offers("endpoints", "--hea").startsWith("--healthy\t"));

    Files.delete(Plugins.directory(node).resolve("urls.jar"));
    Plugins.awaitAbsent(node, "urls.jar");
    assertEquals(2, node.e2d("endpoints").exit());
    assertEquals(2, shell("e2d:endpoints").exit());
    assertFalse(node.e2d("help").orFail().contains("endpoints"));
    assertFalse(shell("help").orFail().contains("endpoints"));
    assertEquals("", offers("end").strip());

    drop(PluginJar.command(made, "status"), "urls.jar");
    assertReason(
        "urls.jar", "active", "1.0.0", "'status', which is left out because its name is taken");
    assertEquals("running", node.status().orElseThrow().get("state").getAsString());
  }

  private Commands.Result shell(String line) {
    return node.e2d("shell", line);
  }

  private String offers(String... words) {
    List<String> line = new ArrayList<>(List.of("complete", "e2d"));
    line.addAll(List.of(words));
    line.add(0, node.home().resolve("bin/e2d").toString());
    return Commands.attempt(line).orFail();
  }

  /** A plugin that ends the process would otherwise prevent every later start of the node. */
  @Test
  @Order(5)
  void oneThatEndsTheNodeIsLeftAloneAtTheThirdStart() throws IOException {
    ProcessHandle etcd = serve();
    ProcessHandle appliance = node.jvm().orElseThrow();
    drop(PluginJar.ending(made), "ending.jar");
    await("it to end the node").until(() -> !appliance.isAlive());

    Commands.Result second = node.bin("start");
    assertTrue(second.exit() != 0, second.out());
    node.start();

    assertReason(
        "ending.jar", "refused", "6.6.6", "was being started when the node exited, 2 times");
    assertEquals(etcd.pid(), node.etcd().orElseThrow().pid());
    String log = Files.readString(node.files().logs().resolve("e2d.log"));
    assertTrue(log.contains("starting plugin test.peers 6.6.6"), log);
  }

  /** Both do so at every start, when the node searches for its peers. */
  @Test
  @Order(6)
  void aProviderThatHangsOrExitsKeepsNoNodeDown() throws IOException {
    serve();
    node.configure(NAMED);
    drop(PluginJar.hanging(made, "1.0.0"), "peers.jar");
    Plugins.awaitState(node, "peers.jar", "active", "1.0.0");
    assertEquals(0, node.stop().exit());

    node.start();
    node.awaitServing(1);
    ProcessHandle etcd = node.etcd().orElseThrow();
    ProcessHandle appliance = node.jvm().orElseThrow();
    drop(PluginJar.exiting(made, "2.0.0"), "peers.jar");
    await("it to end the node").until(() -> !appliance.isAlive());

    node.start();
    assertReason("peers.jar", "refused", "2.0.0", "has terminated the node (System.exit)");
    node.awaitServing(1);
    assertEquals(etcd.pid(), node.etcd().orElseThrow().pid());
  }

  @Test
  @Order(3)
  void incompleteAndBrokenJarsHarmNothing() throws IOException {
    ProcessHandle etcd = serve();
    byte[] whole = Files.readAllBytes(PluginJar.discovery(made, "1.0.0", SPI));
    Path file = Plugins.directory(node).resolve("peers.jar");

    Files.write(file, Arrays.copyOf(whole, whole.length / 2));
    assertReason("peers.jar", "incomplete", "", "its end is missing; waiting for the rest");
    node.awaitStatus("to warn", s -> warns(s, "plugins/peers.jar is incomplete"));
    Files.write(
        file, Arrays.copyOfRange(whole, whole.length / 2, whole.length), StandardOpenOption.APPEND);
    Plugins.awaitState(node, "peers.jar", "active", "1.0.0");

    Files.writeString(Plugins.directory(node).resolve("page.jar"), "<html>404</html>");
    assertReason("page.jar", "refused", "", "is not a jar");
    node.awaitStatus("to warn", s -> warns(s, "page.jar"));
    assertEquals(
        "active", Plugins.find(node, "peers.jar").orElseThrow().get("state").getAsString());
    assertEquals(etcd.pid(), node.etcd().orElseThrow().pid());
  }

  @Test
  @Order(1)
  void aNodeWithDataServesWithoutThePluginThatItNames() throws IOException {
    node.configure(NAMED.replace("127.0.0.9", HOST));
    Commands.Result refused = node.bin("start");
    assertEquals(2, refused.exit(), refused.out());
    assertTrue(
        refused.err().contains("test/peers is not an available discovery type"), refused.err());
    assertTrue(refused.err().contains("plugins holds none"), refused.err());

    Path jar = PluginJar.discovery(made, "1.0.0", SPI);
    drop(jar, "peers.jar");
    node.start();
    node.awaitServing(1);
    node.put("kept", "through all changes");
    assertEquals(0, node.stop().exit());
    Files.writeString(Plugins.directory(node).resolve("peers.jar"), "no jar any more");

    Commands.Result started = node.start();
    assertTrue(started.err().contains("peers.jar (cannot be read"), started.err());
    node.awaitServing(1);
    assertEquals("through all changes", node.get("kept"));
    node.awaitStatus(
        "to miss it",
        s -> warns(s, "'test/peers': no bundle provides it", "plugins/peers.jar is refused"));
    drop(jar, "peers.jar");
    Plugins.awaitState(node, "peers.jar", "active", "1.0.0");
    node.awaitStatus("to report no problem", s -> !warns(s, "peers"));
  }

  @Test
  @Order(4)
  void onlyWhatIsSignedIsLetInWhereThatIsWanted() throws Exception {
    KeyStore.PrivateKeyEntry author = author();
    assertEquals(0, node.stop().exit());
    node.configure("plugins: {signers: signers.pem}");
    Path pem = node.config().resolveSibling("signers.pem");
    Files.writeString(pem, "nothing");
    Commands.Result refused = node.bin("start");
    assertEquals(2, refused.exit(), refused.out());
    assertTrue(refused.err().contains("plugins.signers"), refused.err());

    Files.writeString(pem, pem((X509Certificate) author.getCertificate()));
    node.start();
    node.awaitServing(1);
    Path unsigned = PluginJar.discovery(made, "1.0.0", SPI);
    drop(unsigned, "peers.jar");
    assertReason("peers.jar", "refused", "1.0.0", "is not signed, and plugins.signers is set");

    Path signed = made.resolve("signed");
    try (ZipFile in = new ZipFile(unsigned.toFile());
        OutputStream out = Files.newOutputStream(signed)) {
      new JarSigner.Builder(author).build().sign(in, out);
    }
    drop(signed, "peers.jar");
    Plugins.awaitState(node, "peers.jar", "active", "1.0.0");

    node.configure("plugins: {}");
    drop(unsigned, "peers.jar");
    Plugins.awaitState(node, "peers.jar", "active", "1.0.0");
  }

  private KeyStore.PrivateKeyEntry author() throws Exception {
    Path store = made.resolve("author.p12");
    String password = "changeit";
    Commands.attempt(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-keyalg",
                "EC",
                "-alias",
                "author",
                "-dname",
                "CN=author",
                "-validity",
                "30",
                "-keystore",
                store.toString(),
                "-storepass",
                password))
        .orFail();
    try (InputStream in = Files.newInputStream(store)) {
      KeyStore keys = KeyStore.getInstance("PKCS12");
      keys.load(in, password.toCharArray());
      return (KeyStore.PrivateKeyEntry)
          keys.getEntry("author", new KeyStore.PasswordProtection(password.toCharArray()));
    }
  }

  private static String pem(X509Certificate certificate) throws Exception {
    return "-----BEGIN CERTIFICATE-----\n"
        + Base64.getMimeEncoder().encodeToString(certificate.getEncoded())
        + "\n-----END CERTIFICATE-----\n";
  }
}
