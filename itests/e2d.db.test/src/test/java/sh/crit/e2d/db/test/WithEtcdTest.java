package sh.crit.e2d.db.test;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.Id;

@WithEtcd
class WithEtcdTest {
  record User(@Id String name) {}

  @BeforeAll
  static void useAnotherNamespace(E2db db) {
    db.table(User.class).insert(new User("ann"));
  }

  @BeforeEach
  void fill(E2db db) {
    db.table(User.class).insert(new User("ann"));
  }

  @Test
  void sharesItsNamespaceWithWhatRanBefore(E2db db, E2dbConfig config) {
    assertEquals(List.of(new User("ann")), db.table(User.class).query().list());
    try (E2db another = E2db.connect(config)) {
      another.table(User.class).insert(new User("bob"));
    }
    assertEquals(2, db.table(User.class).query().list().size());
  }

  @Test
  void seesNothingOfOtherTests(E2db db) {
    assertEquals(1, db.table(User.class).query().list().size());
  }

  @WithEtcd
  static final class Sample {
    private static E2db used;

    @Test
    void uses(E2db db) {
      used = db;
    }
  }

  @Test
  void closesTheConnectionWithoutAWarning() {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger junit = Logger.getLogger("org.junit");
    Handler handler =
        new StreamHandler() {
          @Override
          public synchronized void publish(LogRecord line) {
            warnings.add(line.getMessage());
          }
        };
    junit.addHandler(handler);
    try {
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(DiscoverySelectors.selectClass(Sample.class))
                  .build());
    } finally {
      junit.removeHandler(handler);
    }
    assertEquals(List.of(), warnings);
    assertThrows(E2dbException.class, () -> Sample.used.revision());
  }

  @Test
  void findsAnEtcdWithoutTheBuild() {
    String known = System.clearProperty("e2d.etcd.dir");
    try {
      assertTrue(EtcdFinder.find().toFile().canExecute());
    } finally {
      System.setProperty("e2d.etcd.dir", known);
    }
  }

  /** The test of a user may be killed, by a time limit for example. */
  @Test
  void itsEtcdEndsWithTheProcess() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-De2d.etcd.dir=" + System.getProperty("e2d.etcd.dir"),
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    BufferedReader said =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    URI url = URI.create(said.readLine());
    new Socket(url.getHost(), url.getPort()).close();

    process.destroyForcibly();

    await().atMost(Duration.ofMinutes(1)).until(() -> refuses(url));
  }

  private static boolean refuses(URI url) throws Exception {
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      return !socket.isConnected();
    } catch (ConnectException e) {
      return true;
    }
  }

  /** A process that uses an etcd until it is killed. */
  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws Exception {
      System.out.println(TestEtcd.clientUrl());
      Thread.currentThread().join();
    }
  }
}
