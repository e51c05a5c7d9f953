package sh.crit.e2d.itests.appliance;

import static sh.crit.e2d.itests.harness.Waits.await;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Repeater;

/** A client that commits rows one by one at the primary, and remembers the acknowledged ones. */
final class Rows implements AutoCloseable {
  private static final AtomicInteger NEXT = new AtomicInteger();

  private final PatroniPackages packages;
  private final String servers;
  private final Queue<String> committed = new ConcurrentLinkedQueue<>();
  private final Repeater writer;

  /**
   * Creates it.
   *
   * @param servers among which the primary is searched in this order
   */
  Rows(PatroniPackages packages, List<PatroniServer> servers) {
    this.packages = packages;
    this.servers = address(servers) + " target_session_attrs=read-write";
    this.writer = new Repeater(Duration.ofMillis(100), this::write);
  }

  private static String address(List<PatroniServer> servers) {
    List<String> ports = servers.stream().map(s -> Integer.toString(s.port())).toList();
    return "hostaddr=%s port=%s user=postgres dbname=postgres connect_timeout=2"
        .formatted(
            String.join(",", ports.stream().map(p -> "127.0.0.1").toList()),
            String.join(",", ports));
  }

  private static Commands.Result sql(PatroniPackages packages, String address, String text) {
    return Commands.attempt(packages.command("psql", "-XqAt", "-d", address, "-c", text));
  }

  /** Creates the table. */
  static void create(PatroniPackages packages, PatroniServer primary) {
    sql(packages, address(List.of(primary)), "CREATE TABLE orders (number text PRIMARY KEY)")
        .orFail();
  }

  /** Returns all rows of a server. */
  static Set<String> of(PatroniPackages packages, PatroniServer server) {
    String all = sql(packages, address(List.of(server)), "SELECT number FROM orders").orFail();
    return new TreeSet<>(all.lines().toList());
  }

  private void write() {
    String row = "order " + NEXT.getAndIncrement();
    if (sql(packages, servers, "INSERT INTO orders VALUES ('" + row + "')").exit() == 0) {
      committed.add(row);
    }
  }

  List<String> committed() {
    return List.copyOf(committed);
  }

  /** Waits until this many more rows are committed. */
  void awaitCommits(int more) {
    int before = committed.size();
    await("the client to be served").until(() -> committed.size() >= before + more);
  }

  @Override
  public void close() {
    writer.close();
  }
}
