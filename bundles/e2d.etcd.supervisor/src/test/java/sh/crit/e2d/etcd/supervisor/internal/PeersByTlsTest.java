package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.internal.etcd.process.BinaryManager.Difference;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.testkit.net.TestPki;

/** Members serve their peers as the list in the data says, whatever is configured by then. */
class PeersByTlsTest {
  @TempDir Path dir;
  private TestNode node;

  @BeforeEach
  void found() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    node.serving().stop(TestNode.TIMEOUT);
    node.pki = new TestPki(dir.resolve("pki"));
    node.pki.issue("server", TestPki.Form.PKCS8_EC);
    node.pki.issue("peer", TestPki.Form.PKCS8_EC);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void changesToTlsWithTheMemberListAndKeepsIt() throws Exception {
    EtcdSupervisor supervisor = node.supervisor();
    supervisor.start(node.launch(Mode.RESTART));

    assertTrue(arguments(supervisor).contains("--listen-peer-urls=" + node.peerUrl));
    assertEquals(
        List.of(
            "without --listen-client-urls="
                + node.clientUrl
                + ","
                + node.clientUrl.replace("http:", "https:"),
            "without --listen-peer-urls=" + node.peerUrl),
        supervisor.binaryManager().difference().wanted());

    String member = awaitMember();
    String id = member.substring(0, member.indexOf(','));
    String secured = node.peerUrl.replace("http:", "https:");
    etcdctl("member", "update", id, "--peer-urls=" + secured);
    supervisor.stop(TestNode.TIMEOUT);
    supervisor.start(node.launch(Mode.RESTART));
    assertTrue(arguments(supervisor).contains("--listen-peer-urls=" + secured));
    assertEquals(Difference.NONE, supervisor.binaryManager().difference());
    assertTrue(awaitMember().contains(secured));
    supervisor.stop(TestNode.TIMEOUT);

    node.pki = null;
    node.caCert = dir.resolve("pki").resolve("ca.crt").toString();
    EtcdSupervisor without = node.supervisor();
    E2dException e =
        assertThrows(E2dException.class, () -> without.start(node.launch(Mode.RESTART)));
    assertTrue(
        e.getMessage().contains("connect to this one with TLS, at " + secured), e.getMessage());
    assertThrows(
        E2dException.class, without.binaryManager()::check, "before the running one is stopped");
  }

  private static List<String> arguments(EtcdSupervisor supervisor) {
    ProcessHandle etcd = ProcessHandle.of(supervisor.state().pid()).orElseThrow();
    return ProcessInfo.of(etcd).commandLine();
  }

  private String awaitMember() {
    return await()
        .atMost(TestNode.TIMEOUT)
        .ignoreExceptionsMatching(AssertionError.class::isInstance)
        .until(() -> etcdctl("member", "list"), said -> said.contains("started"))
        // etcdctl also prints a warning for each attempt that it repeats.
        .lines()
        .filter(line -> line.contains("started"))
        .findFirst()
        .orElseThrow();
  }

  private String etcdctl(String... arguments) throws Exception {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.add("--cacert=" + node.pki.caCert);
    line.add("--cert=" + node.pki.cert("server"));
    line.add("--key=" + node.pki.key("server"));
    return TestNode.etcdctlAt(
        node.clientUrl.replace("http:", "https:"), line.toArray(String[]::new));
  }
}
