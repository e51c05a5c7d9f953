package sh.crit.e2d.etcd.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import java.net.SocketException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.transport.EtcdUser;

/** The name of the gateway does not resolve, so nothing but the listener can answer. */
class OwnListenerTest {
  private static final String GATEWAY = "http://gateway.invalid:4001";

  @TempDir Path dir;
  private RealEtcd etcd;

  @AfterEach
  void endProcesses() {
    if (etcd != null) {
      etcd.kill();
    }
  }

  private static HostPort target(String advertised, String listen, String url) throws E2dException {
    try (ChannelPool channels =
        new ChannelPool(PemFiles.NONE, new EtcdUser("", ""), OwnListener.of(advertised, listen))) {
      return channels.endpoint(url).target();
    }
  }

  @Tag("long")
  @Test
  void callsAndSnapshotsOfTheOwnEtcdDoNotNeedTheGateway() throws Exception {
    etcd = new RealEtcd("a", dir, "http");
    etcd.foundAlone().awaitServing();
    Optional<OwnListener> own = OwnListener.of(GATEWAY, etcd.clientUrl);

    try (ChannelPool channels = new ChannelPool(PemFiles.NONE, new EtcdUser("", ""), own)) {
      Duration time = Duration.ofSeconds(15);
      MemberCalls calls = new MemberCalls("test", GATEWAY, channels, Deadline.after(time));
      assertNotEquals("", calls.status().getVersion());
      try (MemberSnapshot snapshot = MemberSnapshot.open(GATEWAY, channels, time)) {
        assertEquals(snapshot.bytes().orElseThrow(), snapshot.stream().readAllBytes().length);
      }
      String other = "http://gateway.invalid:4002";
      assertThrows(
          E2dException.class,
          () -> new MemberCalls("test", other, channels, Deadline.after(time)).status());
    }
  }

  @Test
  void namesWithUnderscoresAndAddressesOfIpv6AreCalled() {
    int port = FreePorts.next();
    String name = "http://etcd_1.invalid:4001";
    Optional<OwnListener> own = OwnListener.of(name, "http://127.0.0.1:" + port);
    try (ChannelPool channels = new ChannelPool(PemFiles.NONE, new EtcdUser("", ""), own)) {
      for (String url : List.of(name, "http://[::1]:" + port)) {
        MemberCalls calls =
            new MemberCalls("test", url, channels, Deadline.after(Duration.ofSeconds(20)));
        Throwable root = Throwables.getRootCause(assertThrows(E2dException.class, calls::status));
        // A machine without IPv6 refuses the address before it connects.
        assertTrue(
            root instanceof SocketException || root instanceof UnsupportedAddressTypeException,
            root.toString());
      }
    }
  }

  @Test
  void aWildcardIsReachedOnLoopback() throws Exception {
    assertEquals(new HostPort("127.0.0.1", 2379), target(GATEWAY, "http://0.0.0.0:2379", GATEWAY));
    assertEquals(new HostPort("::1", 2379), target(GATEWAY, "http://[::]:2379", GATEWAY));
  }

  @Test
  void anAddressOfThisMachineIsUsedAsItIs() throws Exception {
    String url = "http://127.0.0.1:4001";
    assertEquals(new HostPort("127.0.0.1", 4001), target(url, "http://0.0.0.0:2379", url));
  }
}
