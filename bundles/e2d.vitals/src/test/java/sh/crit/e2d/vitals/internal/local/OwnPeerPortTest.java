package sh.crit.e2d.vitals.internal.local;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnPeerPortTest {
  @Test
  void aPortThatNobodyServesIsSilent() throws IOException {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertTrue(
          OwnPeerPort.isSilent(
              List.of("--listen-peer-urls=http://0.0.0.0:" + port.getLocalPort())));
    }
    assertFalse(OwnPeerPort.isSilent(List.of("etcd")));
  }
}
