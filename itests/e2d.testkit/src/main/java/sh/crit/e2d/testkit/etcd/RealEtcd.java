package sh.crit.e2d.testkit.etcd;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.testkit.net.FreePorts;

/** A real etcd on ports of 127.0.0.1; ended when closed. */
public final class RealEtcd implements AutoCloseable {
  /**
   * For an etcd that stays alone: it has nobody to wait for before it elects itself, which else
   * takes most of its start.
   */
  public static final List<String> ALONE =
      List.of("--heartbeat-interval=10", "--election-timeout=100");

  /** For a cluster whose leader must stay, also when a busy machine stops it for a moment. */
  public static final String STEADY = "--election-timeout=5000";

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public final String name;
  public final Path dataDir;
  public final String peerUrl;
  public final String clientUrl;
  private final EtcdBinaries binaries;
  private final List<String> flags = new ArrayList<>();
  private Process process;

  /** Cluster, member, revision, term and index as etcd tells them. */
  public record Status(long clusterId, long memberId, long revision, long term, long index) {}

  /**
   * One of the etcd that the build provides, with its data in the directory of its name.
   *
   * @param scheme http or https, for clients
   */
  public RealEtcd(String name, Path dir, String scheme) {
    this(EtcdBinaries.provided(), name, dir.resolve(name), scheme);
  }

  public RealEtcd(EtcdBinaries binaries, String name, Path dataDir) {
    this(binaries, name, dataDir, "http");
  }

  public RealEtcd(EtcdBinaries binaries, String name, Path dataDir, String scheme) {
    this.binaries = binaries;
    this.name = name;
    this.dataDir = dataDir;
    this.peerUrl = "http://127.0.0.1:" + FreePorts.next();
    this.clientUrl = scheme + "://127.0.0.1:" + FreePorts.next();
  }

  /** A flag for all later starts. */
  public RealEtcd with(String flag) {
    flags.add(flag);
    return this;
  }

  /** What stands for this member in an initial cluster. */
  public String initialMember() {
    return name + "=" + peerUrl;
  }

  /** Starts as the initial member of a cluster of its own. */
  public RealEtcd found(String... more) {
    return start("new", initialMember(), more);
  }

  /** As {@link #found}, for one that stays alone. */
  public RealEtcd foundAlone(String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.addAll(ALONE);
    return found(all.toArray(String[]::new));
  }

  /**
   * Starts it, or starts it again.
   *
   * @param more flags for this start alone
   */
  public RealEtcd start(String clusterState, String initialCluster, String... more) {
    List<String> line =
        new ArrayList<>(
            List.of(
                binaries.etcd().toString(),
                "--name=" + name,
                "--data-dir=" + dataDir,
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=" + initialCluster,
                "--initial-cluster-state=" + clusterState,
                "--logger=zap",
                "--log-outputs=stderr"));
    line.addAll(flags);
    line.addAll(List.of(more));
    process = run(line, beside("log"), beside("log"));
    return this;
  }

  private Path beside(String ending) {
    return dataDir.resolveSibling(dataDir.getFileName() + "." + ending);
  }

  private static Process run(List<String> line, Path out, Path errors) {
    ProcessBuilder builder = new ProcessBuilder(line).redirectOutput(out.toFile());
    if (out.equals(errors)) {
      builder.redirectErrorStream(true);
    } else {
      builder.redirectError(errors.toFile());
    }
    builder.environment().keySet().removeIf(key -> key.startsWith("ETCD"));
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until clients are served. */
  public RealEtcd awaitServing() {
    await(name + " to serve")
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> {
          boolean ended = !process.isAlive();
          String log = logText();
          if (ended) {
            throw new AssertionError("etcd ended: " + log);
          }
          return log.contains("\"caller\":\"embed/serve.go");
        });
    return this;
  }

  /**
   * Waits until the cluster's version is settled, too: its log grows by itself until then, so that
   * what it tells of its index would be old at once.
   */
  public RealEtcd awaitSettled() {
    awaitServing();
    await(name + " to know the cluster's version")
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() ->
            call("maintenance/status", "{}").has("leader")
                && !get("/version").contains("not_decided"));
    return this;
  }

  /** What it answers over HTTP. */
  public String get(String path) {
    return send(HttpRequest.newBuilder(URI.create(clientUrl + path)));
  }

  private static String send(HttpRequest.Builder request) {
    try {
      HttpResponse<String> response =
          HTTP.send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new AssertionError(response.statusCode() + " " + response.body());
      }
      return response.body();
    } catch (IOException e) {
      throw new AssertionError(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** A call through etcd's JSON gateway; fails the test unless it succeeds. */
  public JsonObject call(String method, String body) {
    String answer =
        send(
            HttpRequest.newBuilder(URI.create(clientUrl + "/v3/" + method))
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    return JsonParser.parseString(answer).getAsJsonObject();
  }

  /** Writes any bytes. */
  public void put(String key, byte[] value) {
    call("kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
  }

  public void putMany(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      put(prefix + i, ("value " + i).getBytes(StandardCharsets.UTF_8));
    }
  }

  public void delete(String key) {
    call("kv/deleterange", "{\"key\":\"" + base64(key) + "\"}");
  }

  public static String base64(String text) {
    return base64(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  public Status status() {
    JsonObject status = call("maintenance/status", "{}");
    JsonObject header = status.getAsJsonObject("header");
    return new Status(
        Long.parseUnsignedLong(header.get("cluster_id").getAsString()),
        Long.parseUnsignedLong(header.get("member_id").getAsString()),
        header.get("revision").getAsLong(),
        header.get("raft_term").getAsLong(),
        status.get("raftIndex").getAsLong());
  }

  /** Runs etcdctl against it; fails the test unless it succeeds. */
  public String etcdctl(String... arguments) {
    List<String> all =
        new ArrayList<>(
            List.of("--endpoints=" + clientUrl, "--dial-timeout=30s", "--command-timeout=30s"));
    all.addAll(List.of(arguments));
    return tool("etcdctl", all.toArray(String[]::new));
  }

  /** Runs a tool of the same version and gives what it prints; fails the test if it fails. */
  public String tool(String tool, String... arguments) {
    List<String> line = new ArrayList<>(List.of(binaries.tool(tool).toString()));
    line.addAll(List.of(arguments));
    try {
      Path out = Files.createTempFile(tool, ".out");
      Path errors = Files.createTempFile(tool, ".err");
      try {
        int exit = run(line, out, errors).waitFor();
        if (exit != 0) {
          throw new AssertionError(line + ": " + exit + "\n" + text(out) + text(errors));
        }
        return text(out);
      } finally {
        Files.delete(out);
        Files.delete(errors);
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Keys and values may be any bytes. */
  private static String text(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** Whether it ends by itself within a time. */
  public boolean endsWithin(Duration time) throws InterruptedException {
    return process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** What it has said since it was started last. */
  public String logText() throws IOException {
    return Files.readString(beside("log"));
  }

  /** Stops it from running; it neither answers nor notices until it is killed. */
  public void freeze() throws IOException, InterruptedException {
    int code = new ProcessBuilder("kill", "-STOP", Long.toString(process.pid())).start().waitFor();
    if (code != 0) {
      throw new AssertionError("kill -STOP: " + code);
    }
    await().atMost(TIMEOUT).pollInterval(POLL).ignoreExceptions().until(this::isFrozen);
  }

  /** One thread gets the signal, and the others run on until that one has had its turn. */
  private boolean isFrozen() throws IOException {
    File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
    for (File thread : threads == null ? new File[0] : threads) {
      if (!Files.readString(thread.toPath().resolve("stat")).contains(") T ")) {
        return false;
      }
    }
    return true;
  }

  /** Asks it to end and waits; what it holds in memory reaches the disk. */
  public void stop() {
    process.destroy();
    process.onExit().join();
  }

  /** Ends it as a crash would. */
  public void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  @Override
  public void close() {
    kill();
  }
}
