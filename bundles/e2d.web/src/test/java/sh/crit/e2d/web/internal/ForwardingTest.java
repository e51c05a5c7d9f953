package sh.crit.e2d.web.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.model.HostPort;

class ForwardingTest {
  @ParameterizedTest
  @CsvSource({
    "etcd-1.etcd-peers.shop.svc.cluster.local, kubectl -n shop port-forward pod/etcd-1 7979",
    "etcd-1.a.b.svc2.example, ssh -N -L 7979:127.0.0.1:7979 etcd-1.a.b.svc2.example"
  })
  void aPodIsReachedWithKubectl(String host, String command) {
    assertEquals(command, Forwarding.command(new HostPort("127.0.0.1", 7979), host));
  }
}
