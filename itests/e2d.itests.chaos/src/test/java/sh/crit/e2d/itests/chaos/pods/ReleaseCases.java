package sh.crit.e2d.itests.chaos.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;

import io.etcd.jetcd.api.Member;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.testkit.cloud.RealS3;

/** What happens to a release of three. Each step finds a healthy cluster, and leaves one. */
final class ReleaseCases {
  private final PlayedCluster cluster;
  private final Journal journal;
  private final HelmRelease release;
  private final ServiceClients clients;

  /** Installs the chart. */
  ReleaseCases(PlayedCluster cluster, String name, boolean backups) throws IOException {
    this.cluster = cluster;
    journal = cluster.journal;
    release = new HelmRelease(cluster, name);
    release.install("size=3" + (backups ? "," + startStore() : ""));
    release.awaitSettled();
    clients = release.startClients();
    assertWhole();
  }

  /** Plays the updates and a restart, and ends with one member. */
  void updates() {
    updateAfterPause();
    updateToMissingImage();
    killAll();
    leaveAndReturn();
    // A rollback passes the chart's checks by, and takes two pods of three away at once.
    release.helm("rollback");
    finish();
  }

  /** Shrinks from five members, and grows again after a restore. It needs backups. */
  void resizes() {
    shrinkWithOneDown();
    growOnOldClaims();
    finish();
  }

  private void updateAfterPause() {
    List<Member> members = clients.members();
    List<PlayedPod> pods = release.pods();
    long elections = elections();
    long term = term();
    int lives = cluster.kubelet.lives.size();
    pods.get(1).exec("e2d", "pause");
    release.upgrade("podAnnotations.update=first");
    assertLeftAlone(pods);
    pods.get(1).exec("e2d", "resume");
    assertSame(members);
    assertEquals(members.size(), cluster.kubelet.lives.size() - lives, "pods that were replaced");
    assertEquals(elections, elections(), "a leader has gone without a hand-over");
    long handOvers = term() - term;
    journal.say(handOvers + " hand-overs of the leadership");
    // For the moment in which it hands over, a leader of etcd drops the writes that other members
    // forward to it. That may hit one attempt of each client; nothing else may.
    for (String error : clients.errors()) {
      assertTrue(error.contains("etcdserver: request timed out"), error);
    }
    long failed = clients.mostFailuresOfOneWriter();
    assertTrue(failed <= handOvers, failed + " writes of one client have failed");
  }

  /** At first, the pod is down that Kubernetes' own rolling update would replace last. */
  private void updateToMissingImage() {
    List<Member> members = clients.members();
    List<PlayedPod> good = new ArrayList<>(release.pods());
    release.takeDown(good.subList(0, 1));
    release.upgrade("image.tag=" + PlayedPod.MISSING_TAG);
    assertLeftAlone(good.subList(1, good.size()));
    cluster.kubelet.down.clear();
    journal.await("a new pod", () -> !good.containsAll(release.pods()));
    PlayedPod bad =
        release.pods().stream().filter(pod -> !good.contains(pod)).findFirst().orElseThrow();
    good.removeIf(pod -> pod.name.equals(bad.name));
    assertLeftAlone(good);
    assertFalse(bad.ready());
    release.helm("rollback");
    assertSame(members);
    assertTrue(release.pods().containsAll(good), "the rollback has replaced a good pod");
  }

  /** The two pods that remain and run are a quorum only when both surplus members have left. */
  private void shrinkWithOneDown() {
    release.upgrade("size=5");
    assertWhole();
    List<PlayedPod> pods = release.pods();
    journal.say(pods.get(0).attempt("e2d", "move-leader", pods.get(4).name).output().strip());
    release.takeDown(pods.subList(1, 2));
    release.helm("rollback");
    journal.await("the end of two pods", () -> release.pods().size() == 3);
    clients.awaitWrites();
    cluster.kubelet.down.clear();
    assertWhole();
  }

  /** Goes to one member in the way that the chart asks for, and back with the old volumes. */
  private void leaveAndReturn() {
    for (PlayedPod pod : List.of(release.pods().get(2), release.pods().get(1))) {
      String plan = pod.attempt("e2d", "leave").output();
      pod.exec("e2d", "leave", "--confirm", plan.replaceAll("(?s).*--confirm (\\w+).*", "$1"));
      int left = release.pods().indexOf(pod);
      journal.await(
          pod.name + " to be unready",
          () ->
              cluster
                      .api
                      .get(ControlPlane.APPS + "/statefulsets/" + release.name)
                      .number("status.readyReplicas", 0)
                  == left);
    }
    release.upgrade("size=1");
    assertWhole();
    release.upgrade("size=3");
    journal.await("three pods", () -> release.pods().size() == 3);
    for (PlayedPod pod : release.pods().subList(1, 3)) {
      journal.await("e2d resume", () -> pod.running() && pod.attempt("e2d", "resume").exit() == 0);
    }
    assertWhole();
  }

  private void killAll() {
    List<Member> members = clients.members();
    clients.duringOutage(() -> release.replaceAll(false));
    assertSame(members);
  }

  /** What is not yet in the store would be lost, so the writers pause shortly before the loss. */
  private void loseAllVolumes() {
    release.pods().get(0).exec("e2d", "snapshot");
    clients.awaitWrites();
    clients.duringRestore(() -> {
      Waits.pass(Duration.ofSeconds(10));
      release.replaceAll(true);
    });
    assertWhole();
  }

  /** The claims that a reduction has left hold the cluster from before the restore. */
  private void growOnOldClaims() {
    loseAllVolumes();
    List<PlayedPod> members = release.pods();
    release.upgrade("size=5");
    for (PlayedPod pod : members) {
      journal.await(
          pod.name + " to notice the old claims",
          () -> pod.attempt("e2d", "status").output().contains("another cluster exists"));
    }
    assertFalse(
        journal.within(Duration.ofSeconds(10), () -> !members.stream().allMatch(PlayedPod::ready)),
        "a member of the restored cluster is unready");
    for (PlayedPod pod : release.pods().subList(3, 5)) {
      cluster.api.send("DELETE", CORE + "/persistentvolumeclaims/data-" + pod.name, "");
      cluster.api.send("DELETE", CORE + "/pods/" + pod.name, "");
    }
    assertWhole();
  }

  /** Starts an S3 server, which ends with this process, and returns the values for it. */
  private String startStore() throws IOException {
    Path buckets = Files.createDirectories(cluster.dir.resolve("buckets/backups")).getParent();
    int port = new RealS3(buckets, cluster.dir.resolve("s3.log")).port();
    cluster.services.relay(
        new InetSocketAddress(ControlPlane.ADDRESS, port),
        () -> List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
    return String.join(
        ",",
        "backup.url=s3://backups/etcd.snapshot,backup.encryption=true",
        "backup.s3.endpoint=http://" + ControlPlane.ADDRESS + ":" + port,
        "backup.s3.region=us-east-1,backup.s3.pathStyle=true,config.snapshot.deltaInterval=2s",
        "backup.credentials.AWS_ACCESS_KEY_ID=" + RealS3.KEY,
        "backup.credentials.AWS_SECRET_ACCESS_KEY=" + RealS3.SECRET);
  }

  private void assertLeftAlone(List<PlayedPod> pods) {
    assertFalse(
        journal.within(cluster.seconds(45), () -> pods.stream().anyMatch(PlayedPod::ending)),
        "a healthy pod is stopped while another is down");
    tellStatus(pods.get(0));
  }

  /** Shows what the node waits for and warns of, and returns whether the command succeeded. */
  private boolean tellStatus(PlayedPod pod) {
    Commands.Result status = pod.attempt("e2d", "status");
    status
        .output()
        .lines()
        .filter(line -> line.matches("(?i)(e2d:|state|wait|warn| ).*"))
        .forEach(line -> journal.say(pod.name + ": " + line));
    return status.exit() == 0;
  }

  private long term() {
    return clients.status(release.pods().get(0)).getRaftTerm();
  }

  /** Counts the terms that did not begin with a hand-over. */
  private long elections() {
    return term()
        - cluster.kubelet.lives.stream()
            .flatMap(pod -> pod.output().lines())
            .filter(line -> line.contains("received MsgTimeoutNow"))
            .count();
  }

  private void assertSame(List<Member> members) {
    assertWhole();
    assertEquals(members, clients.members());
    assertEquals(List.of(), movedAside(), "data was moved aside");
  }

  private List<File> movedAside() {
    return release.pods().stream()
        .map(pod -> cluster.kubelet.volume("data-" + pod.name).orElseThrow())
        .flatMap(volume -> Stream.ofNullable(volume.resolve("data/e2d/aside").toFile().listFiles()))
        .flatMap(Stream::of)
        .toList();
  }

  private void assertWhole() {
    release.awaitSettled();
    List<PlayedPod> pods = release.pods();
    List<String> urls = pods.stream().map(pod -> "https://" + pod.nameInDns() + ":2380").toList();
    journal.await(
        "the voters " + urls,
        () ->
            urls.equals(
                clients.members().stream()
                    .map(each -> each.getIsLearner() ? "" : each.getPeerURLs(0))
                    .sorted()
                    .toList()));
    clients.assertNothingLost(pods);
    for (PlayedPod pod : pods) {
      assertTrue(pod.passes("livenessProbe"), pod.name);
      assertFalse(pod.output().contains("e2d: warning"), "the configuration has warnings");
    }
    cluster.kubelet.lives.stream()
        .filter(pod -> pod.name.startsWith(release.name + "-"))
        .forEach(pod -> assertEquals(List.of(), pod.crashes, "the exit codes in " + pod.log));
    journal.say(pods.size() + " voters have all writes");
  }

  private void finish() {
    assertWhole();
    PlayedPod first = release.pods().get(0);
    journal.await("the status", () -> tellStatus(first));
    clients.stop();
    release.uninstall();
  }
}
