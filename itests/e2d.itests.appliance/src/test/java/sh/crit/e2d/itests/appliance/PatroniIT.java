package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.itests.harness.Waits.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * PostgreSQL with Patroni, whose lock is in etcd. A backup contains the holder of the lock at that
 * time, and another server may hold it by the time of the restore. If the restored lock were valid,
 * the previous primary would take over without the later commits.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Slots(Slots.CLUSTER)
class PatroniIT {
  private static final int SOME = 5;

  private PatroniPackages packages;
  private Node etcd;
  private List<PatroniServer> servers = List.of();
  private Primaries primaries;

  @BeforeAll
  void start(@TempDir Path dir) throws IOException {
    packages = PatroniPackages.orSkip(dir);
    Path store = Files.createDirectories(dir.resolve("store"));
    etcd =
        Node.of(
            dir.resolve("etcd"),
            Loopback.free(),
            "snapshot: {file: \"%s\", interval: 1h, deltaInterval: 0}%n"
                .formatted(store.resolve("etcd.snapshot").toUri()));
    etcd.run();
    etcd.awaitServing(1);
    servers =
        List.of(
            new PatroniServer("pg1", dir.resolve("pg1")),
            new PatroniServer("pg2", dir.resolve("pg2")));
    for (PatroniServer server : servers) {
      server.start(packages, etcd.clientUrl());
    }
    servers.forEach(server -> server.awaitStatus("to run", PatroniServer::runs));
    Rows.create(packages, primary());
    primaries = new Primaries(servers);
  }

  @AfterAll
  void close() {
    if (primaries != null) {
      primaries.close();
    }
    servers.forEach(PatroniServer::close);
    if (etcd != null) {
      etcd.close();
    }
  }

  private PatroniServer primary() {
    return await("a primary")
        .until(
            () ->
                servers.stream()
                    .filter(each -> each.status().filter(PatroniServer::isPrimary).isPresent())
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** The previous primary is suspended while the new one commits rows. */
  @Test
  void aRestoreLosesNoCommit() throws IOException {
    PatroniServer previous = primary();
    PatroniServer next = servers.get(1 - servers.indexOf(previous));
    String backup = etcd.ask("snapshot").json().get("id").getAsString();
    String cluster = etcd.reports("clusterId");
    previous.switchTo(next);
    next.awaitStatus("to lead", PatroniServer::isPrimary);
    previous.awaitStatus("to follow", PatroniServer::runs);

    List<String> committed;
    try (Rows client = new Rows(packages, List.of(next, previous))) {
      previous.suspend();
      client.awaitCommits(SOME);
      etcd.confirm("restore", backup).orFail();
      etcd.awaitStatus(
          "to serve what was restored",
          s ->
              s.get("state").getAsString().equals("running")
                  && !s.get("clusterId").getAsString().equals(cluster));
      await("anybody to hold the lock").until(() -> !etcd.get(PatroniServer.LOCK).isEmpty());
      previous.resume();
      client.awaitCommits(SOME);
      committed = client.committed();
    }

    PatroniServer leader = primary();
    assertEquals(Set.of(), lost(committed, leader), leader.output());
    assertEquals(next, leader);
    await("the former primary to follow").until(() -> lost(committed, previous).isEmpty());
    assertEquals(List.of(), primaries.twoAtOnce());
  }

  private Set<String> lost(List<String> committed, PatroniServer server) {
    Set<String> lost = new TreeSet<>(committed);
    lost.removeAll(Rows.of(packages, server));
    return lost;
  }
}
