package sh.crit.e2d.launcher.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.launcher.Main;
import sh.crit.e2d.launcher.internal.framework.SlowActivator;
import sh.crit.e2d.launcher.internal.framework.TestInstallation;

/**
 * Sends signals to a real process of the launcher, with a sleeping process in the place of etcd.
 */
@Tag("long")
class SignalsIT {
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir Path directory;
  private final List<Process> started = new ArrayList<>();
  private Path home;
  private NodeFiles files;
  private Process etcd;

  @BeforeEach
  void unpack() throws Exception {
    home = directory.resolve("home");
    new TestInstallation(home).feature("runtime").activated("slow", SlowActivator.class);
    files = new NodeFiles(directory.resolve("node"));
    Files.createDirectories(files.logs());
    Files.writeString(config(), "dataDir: " + files.dataDir() + "\nhost: 127.0.0.1\n");
    etcd = new ProcessBuilder("sleep", "600").start();
    started.add(etcd);
    await().until(() -> etcd.info().command().orElse("").endsWith("sleep"));
    ProcessRecord.of(etcd.pid()).orElseThrow().write(files.etcdPid());
  }

  @AfterEach
  void leaveNothingBehind() {
    started.forEach(Process::destroyForcibly);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"node/e2d/appliance.pid", "node/e2d/cache", "home/start.reached", "is up"})
  void theFirstOneStopsAtWhateverMomentItComes(String moment) throws Exception {
    Process e2d = run();
    reach(e2d, moment);
    e2d.destroy();
    assertTrue(e2d.waitFor(LONG.toSeconds(), TimeUnit.SECONDS), "runs on: " + log());
    // Before there is a handler, the default one ends the process, which has started nothing
    // yet.
    if (e2d.exitValue() != 143) {
      assertEquals(0, e2d.exitValue(), log());
      assertTrue(etcd.waitFor(LONG.toSeconds(), TimeUnit.SECONDS), "etcd runs on: " + log());
    }
    assertTrue(e2d.exitValue() == 0 || moment.endsWith("appliance.pid"), log());
  }

  @Test
  void secondSignalExitsAtOnceAndLeavesEtcd() throws Exception {
    Files.createFile(home.resolve("stop.forbidden"));
    Process e2d = run();
    reach(e2d, "is up");
    e2d.destroy();
    reach(e2d, "home/stop.reached");
    signalUntilItEnds(e2d);
    assertEquals(1, e2d.exitValue());
    assertTrue(log().contains("SIGTERM again: not waiting for the bundles to stop"), log());
    assertTrue(log().contains("etcd (process " + etcd.pid() + ") keeps running"), log());
    assertTrue(etcd.isAlive());
  }

  @Test
  void stopsAStartThatHangs() throws Exception {
    Files.createFile(home.resolve("start.forbidden"));
    Process e2d = run();
    reach(e2d, "home/start.reached");
    e2d.destroy();
    await().atMost(LONG).until(() -> log().contains("SIGTERM: stopping"));
    signalUntilItEnds(e2d);
    assertTrue(log().contains("SIGTERM again: not waiting for"), log());
    assertTrue(etcd.isAlive());
  }

  @Test
  void duplicateSignalCountsOnce() throws Exception {
    Process e2d = run();
    reach(e2d, "is up");
    e2d.destroy();
    e2d.destroy();
    assertTrue(e2d.waitFor(LONG.toSeconds(), TimeUnit.SECONDS), log());
    assertFalse(log().contains("again"), log());
    assertEquals(0, e2d.exitValue(), log());
  }

  @Test
  void detachEndsOnlyTheE2dAndAsksForARestart() throws Exception {
    Process e2d = run();
    reach(e2d, "is up");
    String said = new String(detach().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(e2d.waitFor(LONG.toSeconds(), TimeUnit.SECONDS), "runs on: " + log());
    assertEquals(75, e2d.exitValue(), log());
    assertTrue(log().contains("SIGUSR1: stopping e2d; etcd keeps serving"), log());
    assertTrue(etcd.isAlive());
    assertTrue(said.contains("(process " + e2d.pid() + ") has stopped"), said);
    assertTrue(said.contains("etcd (process " + etcd.pid() + ") keeps serving"), said);
    assertFalse(Files.exists(files.e2dPid()));
  }

  @Test
  void stopAfterADetachStopsEtcdToo() throws Exception {
    Files.createFile(home.resolve("stop.forbidden"));
    Process e2d = run();
    reach(e2d, "is up");
    detach();
    reach(e2d, "home/stop.reached");
    e2d.destroy();
    await().atMost(LONG).until(() -> log().contains("SIGTERM: stopping etcd"));
    assertTrue(e2d.waitFor(LONG.toSeconds(), TimeUnit.SECONDS), "runs on: " + log());
    assertTrue(etcd.waitFor(LONG.toSeconds(), TimeUnit.SECONDS), "etcd runs on: " + log());
  }

  /** The output of the command. */
  private InputStream detach() throws IOException {
    Process command = java("detach", "-c", config().toString()).start();
    started.add(command);
    return command.getInputStream();
  }

  private void signalUntilItEnds(Process e2d) {
    await()
        .atMost(LONG)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          e2d.destroy();
          return !e2d.isAlive();
        });
  }

  private void reach(Process e2d, String moment) throws IOException {
    await(moment)
        .atMost(LONG)
        .pollInterval(Duration.ofMillis(1))
        .pollDelay(Duration.ZERO)
        .until(() ->
            !e2d.isAlive()
                || (moment.equals("is up")
                    ? log().contains("ms after exec")
                    : Files.exists(directory.resolve(moment))));
    assertTrue(e2d.isAlive(), "ended before " + moment + ": " + log());
  }

  private Process run() throws IOException {
    ProcessBuilder builder = java("run", "--background", "-c", config().toString());
    builder.redirectErrorStream(true).redirectOutput(files.logs().resolve("boot.log").toFile());
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private ProcessBuilder java(String... words) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                "-De2d.home=" + home,
                Main.class.getName()));
    command.addAll(List.of(words));
    return new ProcessBuilder(command);
  }

  private Path config() {
    return directory.resolve("e2d.yaml");
  }

  private String log() throws IOException {
    Path log = files.logs().resolve("e2d.log");
    return (Files.exists(log) ? Files.readString(log) : "")
        + Files.readString(files.logs().resolve("boot.log"));
  }
}
