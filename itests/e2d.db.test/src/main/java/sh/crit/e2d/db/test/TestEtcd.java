package sh.crit.e2d.db.test;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The etcd of this process. {@link WithEtcd} uses it; other frameworks can ask for its URL. */
public final class TestEtcd {
  private static final int ATTEMPTS = 5;
  private static final int LOG_LINES = 20;

  /**
   * Runs etcd until standard input ends, which is when this process ends, however that happens.
   * Then its data goes too.
   */
  private static final String SCRIPT =
      """
      data=$1
      shift
      exec 3<&0
      "$@" 3<&- &
      etcd=$!
      {
        read -r nothing
        kill -9 $etcd
        while kill -0 $etcd; do sleep 0.02; done
        rm -rf "$data"
      } <&3 >/dev/null 2>&1 &
      wait $etcd
      """;

  private static TestEtcd shared;

  private final Process process;
  private final String url;

  private TestEtcd(Process process, String url) {
    this.process = process;
    this.url = url;
  }

  /**
   * Returns the URL for clients, and starts the etcd if it does not run yet. It listens on this
   * machine only.
   *
   * @throws IllegalStateException if there is none, or it does not start
   */
  public static synchronized String clientUrl() {
    if (shared == null) {
      shared = start();
    }
    return shared.url;
  }

  /** Starts one. Another process may take a port in between, so this is repeated. */
  static TestEtcd start() {
    Path program = EtcdFinder.find();
    String log = "";
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        Path data = Files.createTempDirectory("e2db-test");
        String url = "http://127.0.0.1:" + freePort();
        String peer = "http://127.0.0.1:" + freePort();
        Process process = launch(program, data, url, peer);
        BufferedReader lines =
            new BufferedReader(
                new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        log = readUntilServing(lines);
        if (log.isEmpty()) {
          Thread reader = new Thread(() -> lines.lines().forEach(line -> {}), "etcd-log");
          reader.setDaemon(true);
          reader.start();
          return new TestEtcd(process, url);
        }
        process.getOutputStream().close();
      } catch (IOException e) {
        throw new UncheckedIOException(program + " cannot be started", e);
      }
    }
    throw new IllegalStateException(program + " does not start:\n" + log);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static Process launch(Path program, Path data, String url, String peer)
      throws IOException {
    List<String> line = new ArrayList<>(List.of("sh", "-c", SCRIPT, "sh", data.toString()));
    line.addAll(
        List.of(
            program.toString(),
            "--name=test",
            "--data-dir=" + data.resolve("data"),
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=test=" + peer,
            "--logger=zap",
            // Nobody needs this data after a power failure, and nobody else can lead.
            "--unsafe-no-fsync",
            "--heartbeat-interval=10",
            "--election-timeout=100"));
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
    return builder.start();
  }

  /** Returns nothing once it serves, or its last lines if it ended. */
  private static String readUntilServing(BufferedReader lines) throws IOException {
    Deque<String> last = new ArrayDeque<>();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      // etcd 3.4 logs only the second of these lines.
      if (line.contains("ready to serve client requests")
          || line.contains("serving client traffic")) {
        return "";
      }
      last.add(line);
      if (last.size() > LOG_LINES) {
        last.remove();
      }
    }
    return last.isEmpty() ? "etcd exited without output" : String.join("\n", last);
  }

  /** Ends it, and returns when its data is deleted. */
  void stop() throws IOException, InterruptedException {
    process.getOutputStream().close();
    process.waitFor();
  }
}
