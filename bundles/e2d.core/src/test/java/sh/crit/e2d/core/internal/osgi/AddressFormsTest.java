package sh.crit.e2d.core.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.crypto.OwnHosts;

class AddressFormsTest {
  /** Debian has its own name at 127.0.1.1, so this node would take itself for another one. */
  @Test
  void knowsThisMachineByItsNameInTheHostsFile() {
    Optional<String> own =
        OwnHosts.find().stream().filter(each -> each.matches("(?!127\\.)[0-9.]+")).findFirst();
    assumeTrue(own.isPresent(), "this machine has only loopback");
    HostPort told = new HostPort(own.orElseThrow(), 7980);
    HostPort other = new HostPort("127.0.1.1", 7981);

    assertEquals(
        List.of(told, other),
        new AddressForms(List.of(told)).of(List.of(new HostPort("127.0.1.1", 7980), other)));
  }

  @Test
  void knowsAMachineWithoutNetworkByItsName() {
    HostPort told = new HostPort("127.0.0.1", 7980);
    HostPort named = new HostPort("127.0.1.1", 7980);
    HostPort neighbour = new HostPort("127.0.0.2", 7980);

    assertEquals(
        List.of(told, neighbour), new AddressForms(List.of(told)).of(List.of(named, neighbour)));
    assertEquals(
        List.of(named),
        new AddressForms(List.of(told, neighbour)).of(List.of(named)),
        "it may be a third node");
  }
}
