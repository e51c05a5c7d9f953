package sh.crit.e2d.cloud.kubernetes.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.testkit.cloud.FakeKubernetes;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;
import sh.crit.e2d.testkit.net.TestPki;

class KubernetesPodsTest extends DiscoveryContract {
  private static final Map<String, String> ETCD = Map.of("app", "etcd", "cluster", "prod");

  @TempDir Path dir;
  private Path account;
  private FakeKubernetes cluster;
  private KubernetesPods provider;

  @BeforeEach
  void start() throws Exception {
    TestPki pki = new TestPki(dir);
    pki.issue("api", TestPki.Form.PKCS8_EC);
    cluster =
        new FakeKubernetes(
            InetAddress.getLoopbackAddress(), pki.cert("api"), pki.key("api"), "shop");
    cluster.services.put("etcd", ETCD);
    account = dir.resolve("account");
    cluster.mount(account, pki.caCert);
    provider = askingAt(cluster.api.port());
  }

  private KubernetesPods askingAt(int port) {
    return new KubernetesPods(
        Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "" + port),
        account);
  }

  @AfterEach
  void end() {
    provider.stop();
    cluster.close();
  }

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) {
    for (int i = 0; i < hosts.size(); i++) {
      cluster.put("etcd-" + i, ETCD, hosts.get(i));
    }
    cluster.put("other", Map.of("app", "etcd", "cluster", "test"), "10.9.9.9");
    return provider;
  }

  @Override
  protected DiscoveryProvider failing() {
    cluster.api.fault = (request, usual) -> FakeKubernetes.status(500, "etcdserver: timed out");
    return provider;
  }

  @Override
  protected Optional<DiscoveryProvider> silent(String address) {
    return Optional.of(askingAt(HostPort.parse(address, 1).port()));
  }

  @Override
  protected Map<String, String> matches() {
    return Map.of("service", "etcd");
  }

  private DiscoveryProvider.Answer ask(Map<String, String> matches) throws E2dException {
    return provider.discover(
        new DiscoveryProvider.Query(matches, GOSSIP_PORT, Duration.ofSeconds(30)));
  }

  private void assertRefused(Map<String, String> matches, ErrorCode code, String part) {
    E2dException e = assertThrows(E2dException.class, () -> ask(matches));
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(part), e.getMessage());
  }

  @Test
  void aSelectorNeedsNoService() throws Exception {
    providerOf(List.of("10.0.0.1"));
    cluster.services.clear();

    assertEquals(at("10.0.0.1", "10.9.9.9"), ask(Map.of("selector", "app=etcd")).peers());
  }

  @Test
  void aTerminatingPodCountsUntilItHasEnded() throws Exception {
    cluster.put("a", ETCD, "10.0.0.1").metadata().put("deletionTimestamp", "2020-01-01T00:00:00Z");
    cluster.put("b", ETCD, "10.0.0.2").status().put("phase", "Failed");
    cluster.put("c", ETCD, "").status().remove("podIP");

    DiscoveryProvider.Answer answer = ask(matches());

    assertEquals(at("10.0.0.1"), answer.peers());
    assertEquals(
        List.of("pod b: its phase is Failed", "pod c: it has no address yet"), answer.leftOut());
  }

  @Test
  void aPodOfAStatefulSetWithoutAnAddressCountsByItsName() throws Exception {
    FakeKubernetes.Pod pod = cluster.put("etcd-2", ETCD, "");
    pod.status().remove("podIP");
    pod.spec().putAll(Map.of("hostname", "etcd-2", "subdomain", "etcd"));

    assertEquals(at("etcd-2.etcd.shop.svc"), ask(matches()).peers());
  }

  @Test
  void followsTheTokenAndTheAuthorityWhenTheyAreReplaced() throws Exception {
    ask(matches());
    cluster.token = "eyJhbGciOiJSUzI1NiJ9.second";
    assertRefused(matches(), ErrorCode.BAD_CONFIGURATION, "(401, Unauthorized)");

    cluster.mount(account, new TestPki(Files.createDirectory(dir.resolve("other"))).caCert);
    assertRefused(matches(), ErrorCode.UNREACHABLE, "PKIX");

    cluster.mount(account, dir.resolve("ca.crt"));
    assertEquals(List.of(), ask(matches()).peers());
  }

  @Test
  void aListThatExpiresBetweenTwoPagesIsNoAnswer() {
    providerOf(IntStream.range(1, 150).mapToObj(i -> "10.0.0." + i).toList());
    cluster.api.fault =
        (request, usual) ->
            request.query.containsKey("continue")
                ? FakeKubernetes.status(410, "too old")
                : usual.get();

    assertRefused(matches(), ErrorCode.UNREACHABLE, "(410, too old)");
  }

  @Test
  void whatIsNoListOfPodsIsNoAnswer() {
    for (String body : List.of("{}", "{\"metadata\":{},\"items\":[{}]}", "<html>")) {
      cluster.api.fault = (request, usual) -> Told.of(200, body);
      assertRefused(Map.of("selector", "a=b"), ErrorCode.UNREACHABLE, "invalid answer");
    }
  }

  @Test
  void saysWhatMustBeCorrected() throws Exception {
    ErrorCode wrong = ErrorCode.BAD_CONFIGURATION;
    cluster.services.put("external", Map.of());

    assertRefused(Map.of(), wrong, "either this key or a selector");
    assertRefused(
        Map.of("service", "etcd", "selector", "a=b"), wrong, "either this key or a selector");
    assertRefused(Map.of("service", "etcd.shop.svc"), wrong, "a plain name");
    assertRefused(Map.of("service", "none"), wrong, "services \"none\" not found");
    assertRefused(Map.of("service", "external"), wrong, "has no selector");
    assertRefused(Map.of("selector", "a=b", "namespace", "bank"), wrong, "may list pods");
    Files.writeString(account.resolve("ca.crt"), "");
    assertRefused(matches(), wrong, "ca.crt has no certificate");
    Files.delete(account.resolve("token"));
    assertRefused(matches(), wrong, "automountServiceAccountToken");
    provider = new KubernetesPods(Map.of(), account);
    assertRefused(Map.of("service", "etcd"), wrong, "only in a pod");
  }
}
