package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.testkit.net.TestPki;

/** etcd with PEM files that Go does not read as they are. */
class PemCopiesTest {
  @TempDir Path dir;
  private TestNode node;
  private TestPki pki;

  @AfterEach
  void close() {
    node.close();
  }

  /** Saves a file in one line, with a byte order mark. Returns what it was. */
  private static String spoil(Path file) throws IOException {
    String text = Files.readString(file);
    Files.writeString(file, "\ufeff" + text.replace("\n", " "));
    return text;
  }

  @Test
  void etcdServesAndItsCopiesFollow() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    pki = new TestPki(dir.resolve("pki"));
    pki.issue("server", TestPki.Form.PKCS8_EC);
    pki.issue("peer", TestPki.Form.SEC1_EC);
    node.pki = pki;
    spoil(pki.caCert);
    spoil(pki.key("peer"));
    String first = spoil(pki.cert("server"));
    Files.setPosixFilePermissions(pki.key("peer"), PosixFilePermissions.fromString("rw-r-----"));

    Ballot.InitialMember initialMember =
        new Ballot.InitialMember("a", node.settings().advertisePeer().text());
    EtcdSupervisor supervisor = node.supervisor();
    supervisor.start(
        new EtcdLaunch("a", EtcdLaunch.Mode.BOOTSTRAP, List.of(initialMember), "token", false, ""));
    node.awaitServing();

    Path copies = node.files.home().resolve("tls");
    assertEquals(first, Files.readString(copies.resolve("server.crt")));
    assertEquals(
        "rw-r-----",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(copies.resolve("peer.key"))));
    assertTrue(Files.notExists(copies.resolve("server.key")), "etcd can read that one");
    assertEquals(List.of(), supervisor.binaryManager().difference().wanted());

    pki.issue("server", TestPki.Form.PKCS8_EC);
    supervisor.binaryManager().preserve();
    assertEquals(
        Files.readString(pki.cert("server")), Files.readString(copies.resolve("server.crt")));
  }
}
