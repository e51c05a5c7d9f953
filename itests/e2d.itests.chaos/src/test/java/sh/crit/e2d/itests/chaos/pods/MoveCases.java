package sh.crit.e2d.itests.chaos.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.Member;
import io.grpc.Metadata;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Waits;

/** The ways of docs/kubernetes/bitnami.md, from plain etcds in the layout of Bitnami's chart. */
final class MoveCases {
  private static final String ETCDCTL =
      "/usr/lib/e2d/etcd/etcdctl --dial-timeout=20s --command-timeout=20s ";

  /** The clients keep their first token, so every member must accept those of the previous ones. */
  private static final String LONG_TOKENS =
      "config.etcd.flags.auth-token=jwt\\,priv-key=/opt/bitnami/etcd/certs/token/jwt-token.pem\\,sign-method=RS256\\,ttl=2h";

  private final PlayedCluster cluster;
  private final HelmRelease release;
  private final String previousChart;
  private final String values;

  MoveCases(PlayedCluster cluster, String name) throws URISyntaxException {
    this.cluster = cluster;
    release = new HelmRelease(cluster, name);
    previousChart = Path.of(MoveCases.class.getResource("/former-chart").toURI()).toString();
    values =
        String.join(
            ",",
            "bitnami.enabled=true,bitnami.tokenSecret=" + name + "-jwt-token,tls.enabled=false",
            "auth.existingSecret=" + name + ",auth.existingSecretKey=etcd-root-password",
            "podSecurityContext.runAsUser=1001,podSecurityContext.fsGroup=1001");
  }

  /** Moves three members in, back and in again, and then gives them TLS among themselves. */
  void inPlace() {
    installPrevious("replicaCount=3,auth.token.ttl=2h");
    ServiceClients clients = startClients();
    clients.awaitWrites();
    cluster.journal.await("the members", () -> !clients.members().isEmpty());
    List<Long> members = ids(clients);
    List<Runnable> steps =
        List.of(
            this::moveThree,
            () -> release.helm("rollback"),
            this::moveThree,
            () ->
                release.upgrade(
                    "tls.enabled=true,tls.plainClients=true,config.tls.allowPlaintext=true"),
            () -> endPlaintext(clients));
    for (Runnable step : steps) {
      step.run();
      release.awaitSettled();
      clients.assertNothingLost(release.pods());
      assertEquals(members, ids(clients));
      assertUsersKept(release);
      Waits.pass(cluster.seconds(60));
    }
    clients.stop();
    release.uninstall();
  }

  /** The nodes replace the last pod themselves. */
  private void moveThree() {
    move(values + "," + LONG_TOKENS);
    for (String name : List.of(release.name + "-2", release.name + "-1")) {
      Waits.pass(cluster.seconds(60));
      PlayedPod previous = cluster.kubelet.pod(name);
      cluster.api.send("DELETE", CORE + "/pods/" + name, "");
      cluster.journal.await(
          "e2d in " + name,
          () ->
              release.pods().stream()
                  .anyMatch(pod -> pod.name.equals(name) && !pod.equals(previous) && pod.ready()));
    }
  }

  private void endPlaintext(ServiceClients clients) {
    release.upgrade("config.tls.allowPlaintext=false");
    release.awaitSettled();
    cluster.journal.await(
        "TLS among the members",
        () ->
            clients.members().stream().allMatch(each -> each.getPeerURLs(0).startsWith("https:")));
    Waits.pass(cluster.seconds(60));
  }

  /**
   * Moves the single member that is the default there, with etcd 3.6, after values that must be
   * refused.
   */
  void single() {
    installPrevious("removeMemberOnContainerTermination=true,image.tag=3.4.4,program=3.6/etcd");
    assertRefused("size=1", "bitnami.enabled=true");
    assertRefused("fullnameOverride=other", "an empty cluster other would replace");
    assertRefused(
        "bitnami.enabled=true,clusterDomain=other,config.etcd.flags.election-timeout=900",
        "preStop",
        "the members run etcd 3.4",
        "size must be 1",
        "tls.enabled must be false",
        "bitnami.tokenSecret must",
        "auth.existingSecret must",
        "runAsUser must be 1001",
        "must be \"cluster.local\"",
        "election-timeout must");
    release.helm(
        "upgrade",
        previousChart,
        "--reuse-values",
        "--set",
        "removeMemberOnContainerTermination=false,image.tag=3.6.4");
    release.awaitSettled();
    move(values + ",size=1");
    release.awaitSettled();
    assertUsersKept(release);
    assertRefused(values + ",size=1,bitnami.enabled=false", "keep it set");
    release.upgrade("size=3");
    release.awaitSettled();
    assertUsersKept(release);
    assertTrue(release.helm("test").contains("Succeeded"));
    release.uninstall();
    assertRefused("size=3", "its volumes come from Bitnami's chart");
  }

  /** Moves to a new release with the previous service's name, and back to the previous volumes. */
  void bySnapshot() throws IOException {
    installPrevious("replicaCount=1");
    etcdctl(release.pods().get(0), "--user=root:secret snapshot save /bitnami/etcd/final.db");
    cluster.api.send(
        "POST",
        CORE + "/persistentvolumeclaims",
        "{metadata: {name: moved}, spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}}");
    Path store =
        Files.createDirectories(cluster.kubelet.volume("moved").orElseThrow().resolve("etcd"));
    Path volume = cluster.kubelet.volume("data-" + release.name + "-0").orElseThrow();
    Files.copy(volume.resolve("final.db"), store.resolve("final.db"));
    release.helm("uninstall", "--keep-history");

    HelmRelease next = new HelmRelease(cluster, "next-etcd");
    next.install(
        "tls.plainClients=true,auth.rootPassword=secret,backup.existingClaim=moved,"
            + "backup.restoreFrom=file:///backups/etcd/final.db,"
            + "backup.url=file:///backups/etcd/etcd.snapshot,service.name="
            + release.name);
    next.awaitSettled();
    assertUsersKept(next);
    next.uninstall();
    release.helm("rollback", "1");
    release.awaitSettled();
    assertUsersKept(release);
    release.uninstall();
  }

  private void installPrevious(String more) {
    String delay = "readinessProbe.initialDelaySeconds=" + cluster.seconds(60).toSeconds();
    release.helm(
        "install", previousChart, "--set", "auth.rbac.rootPassword=secret," + delay + "," + more);
    release.awaitSettled();
    List.of(
            "put /before kept",
            "user add root:secret",
            "user add app:own",
            "role add app",
            "role grant-permission app --prefix readwrite /",
            "user grant-role app app",
            "auth enable")
        .forEach(line -> etcdctl(release.pods().get(0), line));
  }

  private void move(String with) {
    release.helm(
        "upgrade",
        cluster.chart.toString(),
        "--install",
        "--reset-values",
        "--set",
        HelmRelease.VALUES + "," + with);
  }

  private void assertRefused(String with, String... reasons) {
    String answer = assertThrows(AssertionError.class, () -> move(with)).getMessage();
    for (String reason : reasons) {
      assertTrue(answer.contains(reason), reason + " is not in " + answer);
    }
  }

  private void assertUsersKept(HelmRelease in) {
    String read = "--user=app:own get /before";
    for (PlayedPod pod : in.pods()) {
      assertTrue(etcdctl(pod, read).contains("kept"));
      assertNotEquals(0, pod.attempt((ETCDCTL + "get /before").split(" ", -1)).exit());
    }
    String[] byName = (ETCDCTL + "--endpoints=" + release.name + ":2379 " + read).split(" ", -1);
    cluster.journal.await(
        "the service", () -> in.pods().get(0).attempt(byName).output().contains("kept"));
  }

  private static String etcdctl(PlayedPod pod, String line) {
    return pod.exec((ETCDCTL + line).split(" ", -1));
  }

  /** The clients log in as root, because only root may compare the members' hashes. */
  private ServiceClients startClients() {
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
    Metadata headers = new Metadata();
    try (EtcdConnection first =
        release.connect(release.pods().get(0).address(), Access.OPEN, new Metadata())) {
      headers.put(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
          first
              .call(c ->
                  EtcdConnection.timed(AuthGrpc.newBlockingStub(c), Waits.PATIENCE)
                      .authenticate(login))
              .getToken());
    }
    return new ServiceClients(
        cluster, release.name, address -> release.connect(address, Access.OPEN, headers));
  }

  private static List<Long> ids(ServiceClients clients) {
    List<Long> ids = clients.members().stream().map(Member::getID).sorted().toList();
    assertEquals(3, ids.size());
    return ids;
  }
}
