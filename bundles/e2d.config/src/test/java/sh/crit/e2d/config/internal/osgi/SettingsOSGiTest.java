package sh.crit.e2d.config.internal.osgi;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.SynchronousConfigurationListener;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.ConfigurationFile;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.internal.command.ConfigCommand;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.TextLayout;

/** The commands about settings, and direct changes, with the real Config Admin. */
class SettingsOSGiTest extends PublisherFixture {
  private static final String SNAPSHOT = "sh.crit.e2d.snapshot";
  private static final String PREVIOUS = "snapshot: {file: \"s3://b/former\"}\n";
  private static final String METATYPE =
      """
      <MetaData xmlns="http://www.osgi.org/xmlns/metatype/v1.2.0">
        <OCD id="c" name="c">
          <AD id="port" type="Integer" default="8500" min="1" max="65535"/>
          <AD id=".token" type="Password" required="false"/>
        </OCD>
        <Designate pid="consul"><Object ocdref="c"/></Designate>
      </MetaData>
      """;

  private String run(String line) throws E2dException {
    List<String> words = List.of(line.split(" "));
    Call call = new Call("config " + words.get(0), words.subList(1, words.size()), Map.of());
    Call.Editor editor = ConfigurationFile.forOwnNode(new ConfigurationSource.File(file), Map.of());
    return new ConfigCommand(publisher).run(call.with(editor)).text(TextLayout.PLAIN);
  }

  private void assertRefused(String line, String told) throws IOException {
    String before = Files.readString(file);
    assertEquals(told, assertThrows(E2dException.class, () -> run(line)).getMessage());
    assertEquals(before, Files.readString(file));
  }

  private String row(String key) throws E2dException {
    return run("show")
        .lines()
        .filter(l -> l.startsWith(key + " "))
        .findFirst()
        .orElseThrow()
        .replaceAll(" +", " ");
  }

  private void start(String yaml) throws IOException {
    Files.writeString(file, yaml);
    publish();
  }

  private void put(String pid, String name, Object value) throws IOException {
    Configuration configuration = admin.getConfiguration(pid, "?");
    Map<String, Object> all = new HashMap<>();
    Optional.ofNullable(configuration.getProperties())
        .ifPresent(old -> all.putAll(FrameworkUtil.asMap(old)));
    all.put(name, value);
    configuration.update(FrameworkUtil.asDictionary(all));
  }

  private void installPlugin() throws Exception {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Bundle-SymbolicName", "consul");
    Path jar = directory.resolve("consul.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
      out.putNextEntry(new ZipEntry("OSGI-INF/metatype/c.xml"));
      out.write(METATYPE.getBytes(StandardCharsets.UTF_8));
    }
    framework.context().installBundle(jar.toUri().toString());
  }

  @Test
  void aCompanionsPathsAndWindowChangeLive() throws Exception {
    start(
        PREVIOUS
            + "companion: {endpoints: [127.0.0.1]}\ndataDir: "
            + directory.resolve("data")
            + "\n");
    run("set companion.extraPaths /etc/a,b,/etc/c etcd.maintenanceWindow 02:00-04:00");
    Object paths = admin.getConfiguration(SNAPSHOT, "?").getProperties().get("extraPaths");
    assertEquals(List.of("/etc/a,b", "/etc/c"), List.of((String[]) paths));
    assertEquals(
        "02:00-04:00",
        admin
            .getConfiguration("sh.crit.e2d.companion", "?")
            .getProperties()
            .get("maintenanceWindow"));
    assertThrows(E2dException.class, () -> run("set companion.saveFiles true"));
  }

  @Test
  void setTellsWhenEachChangeTakesEffect() throws Exception {
    start("name: one # mine\n");

    List<String> answer =
        run("set snapshot.file s3://b/e name two etcd.flags.snapshot-count 9").lines().toList();

    assertEquals("s3://b/e", property(SNAPSHOT, "url"));
    assertEquals("snapshot.file is s3://b/e. This is in effect.", answer.get(0));
    assertEquals("name is two. This takes effect at the next restart of e2d.", answer.get(1));
    assertTrue(answer.get(2).contains("one node at a time"), answer.get(2));
    assertEquals("name one " + file + ":1; a restart would use two", row("name"));
    assertTrue(Files.readString(file).startsWith("name: two # mine\n"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          set snapshot.interval 1h              | true  | snapshot.keep.changes also changes, from 168h to 0.
          set snapshot.deltaInterval 1m         | true  | Up to 1m of writes can be lost, instead of 10s.
          set snapshot.interval 0               | true  | only on request
          set snapshot.file off                 | true  | No backups are taken
          set snapshot.keep.daily 48h           | true  | Retention is shorter (snapshot.keep.daily)
          set snapshot.deltaInterval 2s         | false | snapshot.deltaInterval is 2s.
          set etcd.flags log-level=warn         | false | etcd.flags.snapshot-count also changes, from 9 to nothing.
          set etcd.flags.heartbeat-interval 300 | false | etcd.flags.election-timeout also changes
          """)
  void theAnswerListsSideEffectsAndRisks(String line, boolean risky, String told) throws Exception {
    start("snapshot:\n  file: s3://b/e\n  interval: auto\netcd: {flags: {snapshot-count: 9}}\n");

    String answer = run(line);

    assertTrue(answer.contains(told), answer);
    assertEquals(risky, answer.contains("More data is now at risk"), answer);
  }

  @Test
  void anEditedFileIsRejectedUntilItsPortIsFree() throws Exception {
    start(PREVIOUS);

    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Files.writeString(
          file, PREVIOUS + "zone: a\nlisten: {peer: '127.0.0.1:" + taken.getLocalPort() + "'}\n");
      await().atMost(PATIENCE).until(() -> publisher.warnings().toString().contains("is in use"));
      assertEquals("", property(CORE, "zone"));
    }

    await().atMost(PATIENCE).until(() -> "a".equals(property(CORE, "zone")));
  }

  @Test
  void anotherEndpointIsAnotherStore() throws Exception {
    start(PREVIOUS);

    String answer = run("set snapshot.s3.endpoint https://127.0.0.1:9000");

    assertTrue(answer.contains("A restore now looks only in the new store"), answer);
  }

  @Test
  void aWrongValueChangesNothing() throws Exception {
    start("cluster: {size: 3, healing: manual}\ndiscovery: {initialPeers: [a]}\nhost: 10.0.0.1\n");

    assertRefused(
        "set zone a snapshot.interval 5",
        "snapshot.interval: 5 has no unit; write a duration such as 30s, 5m or 1h30m");
    assertEquals("", property(CORE, "zone"));
  }

  @Test
  void anUnsetKeyKeepsWhatTheNodeHad() throws Exception {
    start(startAsNode() + "snapshot: {file: 's3://b/e'}\n");

    String answer = run("unset snapshot.file");

    assertTrue(
        answer.contains("so the node keeps s3://b/e; to change that, set it to off"), answer);
    assertFalse(answer.contains("the new store"), answer);
    assertEquals("s3://b/e", property(CORE, "backupUrl"));
  }

  @Test
  void onlyTheEnvironmentRemovesItsValue() throws Exception {
    Files.writeString(file, "name: one\n");
    publisher =
        new ConfigurationPublisher(framework.context(), admin, Map.of("E2D_ZONE", "a"), PATIENCE);

    assertTrue(
        assertThrows(E2dException.class, () -> run("unset zone"))
            .getMessage()
            .contains("variable E2D_ZONE"));
    run("set zone b");
    assertEquals("b", property(CORE, "zone"));
    assertTrue(run("unset zone").startsWith("zone is a."));
  }

  @Test
  void aDirectChangeIsInForceAndWarnsUntilItIsKept() throws Exception {
    start(PREVIOUS);

    put(SNAPSHOT, "url", "s3://b/other");

    assertEquals("s3://b/other", property(CORE, "backupUrl"));
    assertEquals(
        "snapshot.file s3://b/other Config Admin; a restart would use s3://b/former",
        row("snapshot.file"));
    String warning = publisher.warnings().get(0);
    assertTrue(warning.startsWith(EffectiveConfiguration.UNSAVED), warning);
    run(warning.substring(warning.indexOf("e2d config ") + "e2d config ".length()));
    assertEquals(PREVIOUS.replace("former", "other"), Files.readString(file));
    assertEquals(List.of(), publisher.warnings());
  }

  @Test
  void aDirectChangeOutlastsOtherEditsAndAnUpdateOfTheBundle() throws Exception {
    start(PREVIOUS);
    put(SNAPSHOT, "url", "s3://b/other");

    Files.writeString(file, PREVIOUS + "zone: a\n");
    await().atMost(PATIENCE).until(() -> "a".equals(property(CORE, "zone")));
    publisher.deactivate();
    publish();

    assertEquals("s3://b/other", property(SNAPSHOT, "url"));
    assertEquals(
        List.of("config-unsaved", "store-unsaved"),
        publisher.notices().stream().map(Notice::code).toList());
    run("set snapshot.file s3://b/former");
    assertEquals("s3://b/former", property(SNAPSHOT, "url"));
    assertEquals(List.of(), publisher.warnings());
  }

  @Test
  void anEditOfTheSameKeyEndsADirectChange() throws Exception {
    start(PREVIOUS);
    put(SNAPSHOT, "url", "s3://b/other");

    Files.writeString(file, PREVIOUS.replace("former", "third"));

    await().atMost(PATIENCE).until(publisher::warnings, List.of()::equals);
    assertEquals("s3://b/third", property(SNAPSHOT, "url"));
  }

  @ParameterizedTest
  @CsvSource({
    "snapshot, intervalMillis, 5m, 5m is not a number of milliseconds",
    "snapshot, intervalMilis, 5, is not one of its properties",
    "snapshot, compression, rar, is not a compression",
    "core, requiredClusterSize, 2, cluster.size: 2 is not a valid cluster size",
    "core, name, other, name changes only at a restart",
    "gossip, bindPort, 1, is derived from other settings"
  })
  void anInvalidDirectChangeIsTakenBack(String bundle, String name, String value, String told)
      throws Exception {
    start(PREVIOUS);
    String pid = "sh.crit.e2d." + bundle;
    Object before = property(pid, name);

    put(pid, name, value);

    assertEquals(before, property(pid, name));
    String warning = publisher.warnings().get(0);
    assertTrue(warning.contains("was reverted") && warning.contains(told), warning);
  }

  @Test
  void anotherEndpointRestartsTheBackups() throws Exception {
    start(PREVIOUS);
    long before = admin.getConfiguration(SNAPSHOT, "?").getChangeCount();

    run("set snapshot.s3.endpoint https://other.example");

    assertTrue(admin.getConfiguration(SNAPSHOT, "?").getChangeCount() > before);
  }

  @Test
  void theWarningOfADirectChangeShowsNoToken() throws Exception {
    start(PREVIOUS);

    put("sh.crit.e2d.etcd", "flags", "auth-token=jwt,sign-method=hidden");

    String warning = publisher.warnings().get(0);
    assertTrue(warning.endsWith("e2d config set etcd.flags.auth-token -"), warning);
  }

  @Test
  void aPluginGetsItsCheckedSettingsAndItsSecretIsShownNowhere() throws Exception {
    start("plugins: {settings: {consul: {port: 80}}}\n");
    assertTrue(publisher.warnings().get(0).contains("is not a setting of any plugin"));
    installPlugin();
    assertEquals(80, property("consul", "port"));
    assertEquals(List.of(), publisher.warnings());

    assertRefused(
        "set plugins.settings.consul.port 0",
        "plugins.settings.consul.port: 0 is out of range; write a number from 1 up to 65535");
    assertRefused(
        "set plugins.settings.consul.prot 1",
        "plugins.settings.consul.prot is not a setting of any plugin; did you mean plugins.settings.consul.port?");
    String said = run("set plugins.settings.consul.token hush-1");
    assertEquals("hush-1", property("consul", ".token"));
    put("consul", ".token", "hush-2");
    said +=
        run("show")
            + run("get plugins.settings.consul.token")
            + run("get plugins.settings")
            + publisher.warnings()
            + publisher.disclose()
            + log.list;

    assertFalse(said.contains("hush"), said);
    assertEquals(
        "hush-2",
        publisher.disclose().orElseThrow().withheld().get("plugins.settings.consul.token"));
    run("unset plugins.settings");
    assertNull(property("consul", "port"));
    assertEquals("plugins.settings.consul.port 8500 default", row("plugins.settings.consul.port"));
  }

  @Test
  void whatAPluginDoesNotDeclareIsLeftAlone() throws Exception {
    start(PREVIOUS);
    installPlugin();

    put("consul", "own", "kept");
    put("another", "own", "kept");
    assertEquals(List.of(), publisher.warnings());
    put("consul", "port", "many");

    assertNull(property("consul", "port"));
    assertEquals("kept", property("consul", "own"));
    assertEquals("kept", property("another", "own"));
  }

  @Test
  void noConfigurationGetsPastTheCheck() throws Exception {
    start(PREVIOUS);

    put(SNAPSHOT + "|e2d.snapshot", "url", "s3://b/other");
    assertTrue(publisher.warnings().get(0).contains("neither targeted nor factory"));
    admin
        .createFactoryConfiguration(SNAPSHOT, "?")
        .update(FrameworkUtil.asDictionary(Map.of("url", "s3://b/other")));
    put("sh.crit.e2d.companion", "url", "s3://b/other");

    assertNull(admin.listConfigurations("(url=s3://b/other)"));
    assertEquals("s3://b/former", property(SNAPSHOT, "url"));
  }

  @Test
  void aConfigurationThatIsAboutToBeFilledIsNotDeleted() throws Exception {
    start("name: one\n");
    Configuration fresh = admin.getConfiguration(SNAPSHOT, "?");

    put("another", "own", "kept");
    fresh.update(FrameworkUtil.asDictionary(Map.of("url", "s3://b/e")));

    assertEquals("s3://b/e", property(CORE, "backupUrl"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "nonsense: ["})
  void aPluginThatArrivesWhileTheFileIsUnusableGetsTheSettingsInForce(String content)
      throws Exception {
    start(PREVIOUS + "plugins: {settings: {consul: {port: 80}}}\n");
    Files.writeString(file, content);

    installPlugin();

    assertEquals(80, property("consul", "port"));
    assertEquals("s3://b/former", property(SNAPSHOT, "url"));
  }

  @Test
  void aFileThatIsPutBackRightAfterSetIsInForceAgain() throws Exception {
    Files.writeString(file, PREVIOUS);
    publisher =
        new ConfigurationPublisher(framework.context(), admin, Map.of(), Duration.ofSeconds(2));

    run("set snapshot.file s3://b/other");
    Files.writeString(file, PREVIOUS);

    await().atMost(PATIENCE).until(() -> "s3://b/former".equals(property(SNAPSHOT, "url")));
  }

  @Test
  void tabOffersKeysAndValues() throws Exception {
    start(PREVIOUS);
    installPlugin();
    ConfigCommand command = new ConfigCommand(publisher);

    assertTrue(
        command
            .complete(new Call("config set", List.of("zone", "a"), Map.of()))
            .containsAll(List.of("cluster.size", "plugins.settings.consul.port")));
    assertEquals(
        List.of("true", "false"),
        command.complete(new Call("config set", List.of("snapshot.encryption"), Map.of())));
    assertEquals(
        List.of("snapshot.file"), command.complete(new Call("config unset", List.of(), Map.of())));
  }

  /** The second writer comes after the first value is stored, and before that is reviewed. */
  @Test
  void aDirectChangeDoesNotTakeBackAnotherThatIsUnderWay() throws Exception {
    AtomicBoolean armed = new AtomicBoolean();
    SynchronousConfigurationListener second =
        event -> {
          try {
            if (armed.getAndSet(false)) {
              put(CORE, "zone", "a");
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    framework.context().registerService(SynchronousConfigurationListener.class, second, null);
    start(PREVIOUS);
    armed.set(true);

    put(SNAPSHOT, "compression", "gzip");

    assertEquals("a", property(CORE, "zone"));
    assertEquals("gzip", property(SNAPSHOT, "compression"));
  }
}
