package sh.crit.e2d.launcher.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.framework.TestInstallation;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.testkit.net.FreePorts;

/**
 * Draws settings for a stopped node. Each value is known to work or not, independently of the
 * checks. The script {@code itests/checks/drawn-settings} also starts the node.
 */
class SettingsPropertyTest {
  private static final long SEED = Long.getLong("e2d.settings.seed", 1);
  private static final int DRAWS = Integer.getInteger("e2d.settings.draws", 40);

  @TempDir Path dir;
  private final Map<String, String> environment =
      Map.of("PATH", System.getProperty("e2d.etcd.dir"));
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
  private InstallLayout layout;
  private Path file;

  private record Values(String key, List<String> good, List<String> bad) {}

  @BeforeEach
  void prepare() throws IOException {
    // The program switches logging off unless it has been set up, also for the tests that follow.
    LoggerFactory.getILoggerFactory();
    layout = new TestInstallation(dir.resolve("home")).layout();
    file =
        Files.writeString(
            dir.resolve("e2d.yaml"),
            "dataDir: %s%nhost: 127.0.0.1%nlisten: {client: '%s', peer: '%s', gossip: '%s'}%n"
                .formatted(path("data"), free(), free(), free()));
    Files.createDirectories(dir.resolve("blocked/e2d/control.sock"));
  }

  @Test
  void aStartAcceptsWhateverSetAccepts() throws Exception {
    Random random = new Random(SEED);
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Values> all = values("127.0.0.1:" + taken.getLocalPort());
      for (int draw = 0; draw < DRAWS; draw++) {
        Collections.shuffle(all, random);
        List<String> words = new ArrayList<>(List.of("config", "set"));
        boolean works = true;
        for (Values each : all.subList(0, 1 + random.nextInt(3))) {
          boolean good = random.nextInt(3) > 0;
          List<String> values = good ? each.good() : each.bad();
          words.addAll(List.of(each.key(), values.get(random.nextInt(values.size()))));
          works &= good;
        }
        play(words, works);
      }
    }
  }

  private void play(List<String> words, boolean works) throws Exception {
    String before = Files.readString(file);
    int exit = e2d(words);
    String said = errors.toString(StandardCharsets.UTF_8);
    assertEquals(works ? 0 : 2, exit, "seed " + SEED + ": " + words + ": " + said);
    if (works) {
      assertEquals(0, e2d(List.of("config", "validate")), words::toString);
      new LibraryChecker(layout, environment).check(ConfigurationChoice.ofFile(file)).preflight();
    } else {
      assertTrue(said.matches("e2d: .+; .+\n"), "one line with cause and remedy: " + said);
      assertEquals(before, Files.readString(file));
    }
    assertFalse(Files.exists(dir.resolve("data")));
  }

  private List<Values> values(String taken) {
    List<Values> all = new ArrayList<>();
    for (String key : List.of("client", "peer", "gossip", "web")) {
      all.add(
          new Values(
              "listen." + key,
              List.of(free(), free()),
              List.of(taken, "192.0.2.1:" + FreePorts.next())));
    }
    all.add(
        new Values(
            "dataDir",
            List.of(path("data"), path("data/a/b")),
            List.of(
                "/proc/x", "/proc/sys", path("e2d.yaml"), path("e2d.yaml/x"), path("blocked"))));
    all.add(
        new Values(
            "snapshot.file", List.of(path("store/b")), List.of("/proc/x/b", path("e2d.yaml/b"))));
    all.add(new Values("snapshot.interval", List.of("auto", "1h"), List.of("5")));
    return all;
  }

  private String path(String name) {
    return dir.resolve(name).toString();
  }

  private static String free() {
    return "127.0.0.1:" + FreePorts.next();
  }

  private int e2d(List<String> words) {
    errors.reset();
    ProcessEnvironment around =
        new ProcessEnvironment(
            layout,
            dir,
            environment,
            InputStream.nullInputStream(),
            new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
            new PrintStream(errors, true, StandardCharsets.UTF_8),
            false,
            false);
    return new Program(around)
        .run(Stream.concat(words.stream(), Stream.of("-c", file.toString())).toList());
  }
}
