package sh.crit.e2d.itests.appliance;

import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.testkit.net.FreePorts;

/** A PostgreSQL server whose Patroni finds the primary through etcd. */
final class PatroniServer implements AutoCloseable {
  /** The key with the name of the server that may be the primary. */
  static final String LOCK = "/service/shop/leader";

  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration ANSWER = Duration.ofSeconds(2);

  private final HttpClient client = HttpClient.newBuilder().connectTimeout(ANSWER).build();
  private final String name;
  private final Path dir;
  private final int port = FreePorts.next();
  private final int apiPort = FreePorts.next();
  private Process patroni;

  /**
   * Creates it.
   *
   * @param name unique among the servers
   * @param dir of its own
   */
  PatroniServer(String name, Path dir) {
    this.name = name;
    this.dir = dir;
  }

  int port() {
    return port;
  }

  /** Patroni's defaults, except that it checks etcd each second. */
  private String configuration(String etcd) {
    return """
    scope: shop
    name: %1$s
    restapi: {listen: '127.0.0.1:%2$d', connect_address: '127.0.0.1:%2$d'}
    etcd3: {url: '%3$s'}
    bootstrap:
      dcs: {ttl: 30, loop_wait: 1, retry_timeout: 3}
      initdb: [{encoding: UTF8}, {locale: C}, {auth: trust}, no-sync]
      pg_hba: ['host all all 127.0.0.1/32 trust', 'host replication all 127.0.0.1/32 trust']
    postgresql:
      listen: 127.0.0.1:%4$d
      connect_address: 127.0.0.1:%4$d
      data_dir: %5$s/data
      pgpass: %5$s/pgpass
      authentication: {superuser: {username: postgres}, replication: {username: replicator}}
      parameters: {unix_socket_directories: '', wal_sender_timeout: 2s, jit: 'off'}
    """
        .formatted(name, apiPort, etcd, port, dir);
  }

  void start(PatroniPackages packages, String etcd) throws IOException {
    packages.makeDirectory(dir);
    Path file = dir.resolve("patroni.yml");
    Files.writeString(file, configuration(etcd));
    patroni =
        new ProcessBuilder(packages.command("patroni", file.toString()))
            .redirectErrorStream(true)
            .redirectOutput(log().toFile())
            .start();
  }

  private Path log() {
    return dir.resolve("patroni.log");
  }

  /** Returns its status; empty while nobody answers. */
  Optional<JsonObject> status() {
    HttpRequest request = HttpRequest.newBuilder(api("/patroni")).timeout(ANSWER).build();
    try {
      return Optional.of(JsonParser.parseString(ask(request).body()).getAsJsonObject());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private URI api(String path) {
    return URI.create("http://127.0.0.1:" + apiPort + path);
  }

  private HttpResponse<String> ask(HttpRequest request) throws IOException {
    try {
      return client.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  JsonObject awaitStatus(String what, Predicate<JsonObject> condition) {
    return await(name + " " + what)
        .pollInterval(POLL)
        .until(this::status, said -> said.filter(condition).isPresent())
        .orElseThrow();
  }

  static boolean runs(JsonObject status) {
    return status.get("state").getAsString().equals("running");
  }

  /** Whether it accepts writes. */
  static boolean isPrimary(JsonObject status) {
    return runs(status) && !status.get("role").getAsString().equals("replica");
  }

  /** Transfers the role of the primary to another server, like an operator's operation. */
  void switchTo(PatroniServer other) throws IOException {
    String order = "{\"leader\": \"%s\", \"candidate\": \"%s\"}".formatted(name, other.name);
    HttpRequest request =
        HttpRequest.newBuilder(api("/switchover"))
            .POST(HttpRequest.BodyPublishers.ofString(order))
            .build();
    // Patroni refuses with 412 until the other server has announced itself in a restored etcd.
    HttpResponse<String> answer =
        await(other.name + " to be a candidate")
            .until(() -> ask(request), told -> told.statusCode() != 412);
    if (answer.statusCode() != 200) {
      throw new AssertionError(answer.body() + "\n" + output());
    }
  }

  /** Suspends it, like a virtual machine whose host stops running it. */
  void suspend() {
    signal("-STOP");
  }

  void resume() {
    signal("-CONT");
  }

  /** Some of them may already have ended, which {@code kill} would report as a failure. */
  private void signal(String which) {
    List<String> line = new ArrayList<>(List.of("kill", which));
    processes().forEach(each -> line.add(Long.toString(each.pid())));
    Commands.attempt(line);
  }

  /** Returns Patroni, and PostgreSQL, which is not its child. */
  private List<ProcessHandle> processes() {
    return Stream.concat(Stream.ofNullable(patroni).map(Process::toHandle), postmaster().stream())
        .flatMap(each -> Stream.concat(Stream.of(each), each.descendants()))
        .filter(ProcessHandle::isAlive)
        .toList();
  }

  private Optional<ProcessHandle> postmaster() {
    Path file = dir.resolve("data/postmaster.pid");
    try (Stream<String> lines = Files.lines(file)) {
      return lines.findFirst().map(Long::parseLong).flatMap(ProcessHandle::of);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns Patroni's output, for the message of a failed assertion. */
  String output() {
    try {
      return Files.exists(log()) ? Files.readString(log()) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills Patroni first, because it would start PostgreSQL again. */
  @Override
  public void close() {
    if (patroni != null) {
      patroni.destroyForcibly().onExit().join();
    }
    processes().forEach(Commands::kill);
  }
}
