package sh.crit.e2d.launcher.internal.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.machine.StartConditions;
import sh.crit.e2d.config.Configuration.Network;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.etcd.process.RestartRecord;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.ownership.record.OwnerBookmark;
import sh.crit.e2d.ownership.start.EarlyStart;
import sh.crit.e2d.spi.storage.ObjectLink;

/** Another program stands in for etcd, and servers of the test for the other members. */
class EtcdFirstTest {
  private static final Path PROGRAM = Path.of("/bin/sleep");
  private static final Map<String, String> ENVIRONMENT = Map.of("PATH", "/usr/bin:/bin");
  private static final String PEER_URL = "http://127.0.0.1:2380";
  private static final String LISTED =
      "HTTP/1.0 200 OK\r\nX-Etcd-Cluster-Id: 11\r\n\r\n"
          + "[{\"id\":34,\"peerURLs\":[\"http://127.0.0.1:2380\"],\"name\":\"a\"},"
          + "{\"id\":51,\"peerURLs\":[\"http://127.0.0.1:1\"],\"name\":\"b\"}]\n";

  @TempDir Path directory;
  private NodeFiles files;
  private Path configuration;
  private Path log;
  private boolean namesOnlyMembers = true;

  @BeforeEach
  void lastRun() throws Exception {
    files = new NodeFiles(directory.resolve("data"));
    Files.createDirectories(files.home());
    log = Files.createDirectories(files.member().resolve("wal")).resolve("0.wal");
    Files.writeString(log, "entries");
    Files.writeString(files.etcdLaunch(), "4711 before\n\n/bin/sleep\n");
    configuration =
        Files.writeString(
            directory.resolve("e2d.yaml"), "dataDir: '" + files.dataDir() + "' # a\n");
  }

  @AfterEach
  void endProcesses() throws Exception {
    running().ifPresent(ProcessHandle::destroyForcibly);
  }

  private Optional<ProcessHandle> running() throws IOException {
    return ProcessRecord.read(files.etcdPid()).flatMap(ProcessRecord::find);
  }

  private void permit(RestartPermit.Other... others) throws IOException {
    StartConditions now =
        StartConditions.of(
            Files.readAllBytes(configuration),
            ENVIRONMENT,
            RestartRecord.programs(PROGRAM, directory),
            files.member(),
            "127.0.0.1");
    RestartPermit permit = new RestartPermit(0x11, 0x22, PEER_URL, List.of(others));
    List<String> command = List.of(PROGRAM.toString(), "600");
    Files.writeString(files.etcdRestart(), new RestartRecord(permit, now.values(), command).text());
  }

  private int stores = 1;

  private boolean starts() throws IOException {
    Listener any = new Listener("127.0.0.1", EtcdFirst.address(PEER_URL), false);
    new EtcdFirst(
            directory,
            ConfigurationChoice.ofFile(configuration),
            ENVIRONMENT,
            new Network(any, any, any),
            Files.exists(files.ownerBookmark()) ? stores : 0)
        .start(files, members -> namesOnlyMembers);
    boolean started = running().isPresent();
    assertEquals(started, Files.exists(files.etcdRestart()), "a doubt must not be forgotten");
    return started;
  }

  /** Another member that gives this answer and, like etcd, leaves the connection open. */
  private static ServerSocket member(String answer) throws IOException {
    ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread thread =
        new Thread(() -> {
          while (!server.isClosed()) {
            try (Socket client = server.accept()) {
              client.getInputStream().readNBytes(4);
              client.getOutputStream().write(answer.getBytes(US_ASCII));
              client.getInputStream().readAllBytes();
            } catch (IOException e) {
              LoggerFactory.getLogger(EtcdFirstTest.class).debug("nobody waits for the answer", e);
            }
          }
        });
    thread.setDaemon(true);
    thread.start();
    return server;
  }

  private static RestartPermit.Other other(int etcd, int gossip) {
    return new RestartPermit.Other(
        0x33, "http://127.0.0.1:" + etcd, new HostPort("127.0.0.1", gossip));
  }

  private static int unused() throws IOException {
    try (ServerSocket server = new ServerSocket(0)) {
      return server.getLocalPort();
    }
  }

  @Test
  void aMemberThatDoesNotRunPermitsItOnlyIfDiscoveryNamesNobodyElse() throws Exception {
    namesOnlyMembers = false;
    permit(other(unused(), unused()));
    assertEquals(false, starts());
    namesOnlyMembers = true;
    permit(other(unused(), unused()));
    assertTrue(starts());
  }

  /** As while the network is not up yet. No TCP connection leads to a multicast address. */
  @Test
  void waitsIfNoMajorityOfTheMachinesCanBeReached() throws Exception {
    permit(new RestartPermit.Other(0x33, "http://224.0.0.1:2380", new HostPort("224.0.0.1", 7980)));
    assertEquals(false, starts());
  }

  @Test
  void aSingleMemberThatDiscoveryMayHaveReplacedWaits() throws Exception {
    namesOnlyMembers = false;
    permit();
    assertEquals(false, starts());
  }

  @Test
  void startsWhatRanBeforeOnANodeWithoutPeers() throws Exception {
    permit();
    assertTrue(starts());
    long first = running().orElseThrow().pid();
    assertTrue(starts());
    assertEquals(first, running().orElseThrow().pid(), "one that runs is left alone");
  }

  @Test
  void startsWhenAnotherMemberListsThisOne() throws Exception {
    try (ServerSocket member = member(LISTED)) {
      permit(other(member.getLocalPort(), unused()));
      assertTrue(starts());
    }
  }

  @Test
  @Tag("long")
  void waitsWhenTheClusterWentOnWithoutThisMember() throws Exception {
    for (String answer :
        List.of(
            LISTED.replace(":34,", ":35,"),
            LISTED.replace(":51,", ":52,"),
            LISTED.replace("{\"id\":51", "{\"id\":50},{\"id\":51"),
            LISTED.replace("Id: 11", "Id: 12"),
            LISTED.replace("127.0.0.1:2380", "127.0.0.9:2380"),
            LISTED.replace("[{", "<{"),
            "HTTP/1.0 503 Service Unavailable\r\n\r\n")) {
      try (ServerSocket member = member(answer)) {
        permit(other(member.getLocalPort(), unused()));
        assertEquals(false, starts(), answer);
      }
    }
  }

  /** Such a node may be about to restore a backup. */
  @Test
  void waitsForANodeWithoutItsEtcd() throws Exception {
    try (ServerSocket gossip = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      permit(other(unused(), gossip.getLocalPort()));
      assertEquals(false, starts());
    }
  }

  @Test
  void waitsAfterAChange() throws Exception {
    permit();
    Files.writeString(configuration, Files.readString(configuration) + "host: 10.0.0.1\n");
    assertEquals(false, starts());
    permit();
    Files.writeString(files.etcdRestart(), "restart 1\n");
    assertEquals(false, starts());
    Files.write(files.etcdRestart(), new byte[] {-1, -2});
    assertEquals(false, starts());
  }

  @Test
  void waitsAfterALongOutageOrWithAWrongClock() throws Exception {
    for (int minutes : List.of(-6, 10)) {
      permit();
      date(log, minutes);
      date(files.etcdRestart(), minutes);
      assertEquals(false, starts(), minutes + " minutes");
    }
  }

  @Test
  void startsAMemberThatRanLatelyWithoutWriting() throws Exception {
    permit();
    date(log, -600);
    assertTrue(starts());
  }

  private static void date(Path file, int minutes) throws IOException {
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plus(minutes, ChronoUnit.MINUTES)));
  }

  private void bookmark(URI link, boolean shared) throws IOException {

    Files.writeString(
        files.ownerBookmark(),
        new OwnerBookmark(
                "11",
                new ObjectLink(link, Optional.empty()),
                OwnerBookmark.encode("record".getBytes(US_ASCII)),
                shared)
            .text());
  }

  private void bookmark(ServerSocket store) throws IOException {
    bookmark(URI.create("http://127.0.0.1:" + store.getLocalPort() + "/owner.json?secret"), false);
  }

  private boolean startsAfterHours() throws IOException {
    permit(other(unused(), unused()));
    date(log, -600);
    date(files.etcdRestart(), -600);
    return starts();
  }

  @Test
  void anUnchangedRecordInARemoteStoreNeedsNoDiscovery() throws Exception {
    namesOnlyMembers = false;
    try (ServerSocket store = member("HTTP/1.0 200 OK\r\nContent-Length: 6\r\n\r\nrecord")) {
      bookmark(store);
      // The first request of a JVM may miss the deadline on a busy machine.
      await().until(this::startsAfterHours);
      assertTrue(Files.exists(files.etcdFirst()));
    }
  }

  @Test
  void aStoreThatRefusesOrHangsIsNoEvidence() throws Exception {
    for (String answer : List.of("HTTP/1.0 403 Expired\r\nContent-Length: 6\r\n\r\nrecord", "")) {
      try (ServerSocket store = member(answer)) {
        bookmark(store);
        OwnerRecordCheck check = new OwnerRecordCheck(files.ownerBookmark(), 0x11);
        assertEquals(EarlyStart.Evidence.NONE, check.await());
        assertEquals(false, check.doubt().contains("secret"));
      }
    }
  }

  @Test
  void withTwoStoresBothRecordsMustBeUnchanged() throws Exception {
    stores = 2;
    Path second = Files.writeString(directory.resolve("second.json"), "record of a successor");
    bookmark(second.toUri(), true);
    Files.move(files.ownerBookmark(), NodeFiles.ofSecondStore(files.ownerBookmark()));
    bookmark(Files.writeString(directory.resolve("owner.json"), "record").toUri(), true);
    assertEquals(false, startsAfterHours());

    Files.writeString(second, "record");

    assertTrue(startsAfterHours());
  }

  @Test
  void aDirectoryCountsAfterHoursOnlyIfItIsSharedAndUnchanged() throws Exception {
    Path record = directory.resolve("owner.json");
    bookmark(record.toUri(), true);
    assertEquals(false, startsAfterHours());
    Files.writeString(record, "record with a question");
    assertEquals(false, startsAfterHours());
    Files.writeString(record, "record");
    bookmark(record.toUri(), false);
    assertEquals(false, startsAfterHours());
    Files.writeString(files.ownerBookmark(), "11\nnot a link");
    assertEquals(false, startsAfterHours());
    bookmark(record.toUri(), true);
    assertTrue(startsAfterHours());
  }
}
