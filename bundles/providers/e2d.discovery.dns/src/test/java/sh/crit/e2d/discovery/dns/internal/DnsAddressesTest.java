package sh.crit.e2d.discovery.dns.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.ResolverConfig;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

@Tag("long")
class DnsAddressesTest extends DiscoveryContract {
  private final FakeDns dns;
  private String server;
  private final DnsAddresses provider = new DnsAddresses();

  DnsAddressesTest() throws IOException {
    dns = new FakeDns();
    server = dns.address();
  }

  @AfterEach
  void end() throws IOException {
    dns.close();
  }

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) throws Exception {
    dns.records.add(new TXTRecord(name("etcd.example."), DClass.IN, 5, "a name without addresses"));
    for (String host : hosts) {
      dns.records.add(address("etcd.example.", host));
    }
    return provider;
  }

  @Override
  protected DiscoveryProvider failing() {
    dns.code = Rcode.SERVFAIL;
    return provider;
  }

  @Override
  protected Optional<DiscoveryProvider> silent(String address) {
    server = address;
    return Optional.of(provider);
  }

  @Override
  protected Map<String, String> matches() {
    return Map.of("name", "etcd.example.", "server", server);
  }

  private static Name name(String text) throws IOException {
    return Name.fromString(text);
  }

  private static ARecord address(String name, String host) throws IOException {
    return new ARecord(name(name), DClass.IN, 5, InetAddress.getByName(host));
  }

  private DiscoveryProvider.Query query(Map<String, String> matches) {
    return new DiscoveryProvider.Query(matches, GOSSIP_PORT, Duration.ofSeconds(30));
  }

  @Test
  void noThreadOutlivesTheBundle() throws Exception {
    dns.records.add(address("etcd.example.", "10.0.0.1"));
    provider.discover(query(matches()));
    assertTrue(answersAreReceived());

    provider.close();
    assertFalse(answersAreReceived());
    assertEquals(1, provider.discover(query(matches())).peers().size(), "it can be used again");
  }

  private static boolean answersAreReceived() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().equals("dnsjava NIO selector"));
  }

  @Test
  void findsBothAddressFamiliesAndAliases() throws Exception {
    dns.records.add(new CNAMERecord(name("e.example."), DClass.IN, 5, name("etcd.example.")));
    dns.records.add(address("etcd.example.", "10.0.0.1"));
    InetAddress six = InetAddress.getByName("2001:db8::1");
    dns.records.add(new AAAARecord(name("etcd.example."), DClass.IN, 5, six));
    Map<String, String> matches = Map.of("name", "e.example.", "port", "7981", "server", server);

    List<HostPort> peers = provider.discover(query(matches)).peers();

    assertEquals(
        List.of(new HostPort("10.0.0.1", 7981), new HostPort("2001:db8:0:0:0:0:0:1", 7981)), peers);
  }

  @Test
  void anUnknownNameIsAFailure() {
    E2dException e = assertThrows(E2dException.class, () -> provider.discover(query()));

    assertEquals(ErrorCode.NOT_FOUND, e.code());
    assertTrue(e.getMessage().contains("there is no name 'etcd.example' in DNS"), e.getMessage());
  }

  @Test
  void aRefusalIsAFailure() {
    for (int code : List.of(Rcode.SERVFAIL, Rcode.REFUSED)) {
      dns.code = code;
      E2dException e = assertThrows(E2dException.class, () -> provider.discover(query()));
      assertEquals(ErrorCode.UNREACHABLE, e.code(), e.getMessage());
    }
  }

  /** Some of the addresses are not all. */
  @Test
  void aFailureForOneFamilyFailsTheWholeAnswer() throws Exception {
    dns.records.add(address("etcd.example.", "10.0.0.1"));
    dns.failingType = Type.AAAA;

    E2dException e = assertThrows(E2dException.class, () -> provider.discover(query()));

    assertEquals(ErrorCode.UNREACHABLE, e.code());
  }

  @Test
  void aNameUnknownForOneFamilyHasNoSuchAddresses() throws Exception {
    dns.records.add(address("etcd.example.", "10.0.0.1"));
    dns.unknownType = Type.AAAA;

    assertEquals(at("10.0.0.1"), provider.discover(query()).peers());
  }

  @Test
  void repeatsShortenedAnswersByTcp() throws Exception {
    String[] hosts = {"10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5"};
    for (String host : hosts) {
      dns.records.add(address("etcd.example.", host));
    }
    dns.mostByUdp = 3;

    assertEquals(at(hosts), provider.discover(query()).peers());

    dns.closeTcp();
    assertEquals(3, provider.discover(query()).peers().size(), "better than no peer");
  }

  /** The hosts file of the machine has only one address of a name, but DNS is needed. */
  @Test
  void ignoresTheHostsFile() throws Exception {
    dns.records.add(address("localhost.", "10.0.0.1"));
    dns.records.add(address("localhost.", "10.0.0.2"));

    assertEquals(
        at("10.0.0.1", "10.0.0.2"),
        provider.discover(query(Map.of("name", "localhost.", "server", server))).peers());
  }

  @Test
  void anAliasOfAnUnknownNameIsAFailure() throws Exception {
    dns.records.add(new CNAMERecord(name("etcd.example."), DClass.IN, 5, name("no.example.")));

    assertThrows(E2dException.class, () -> provider.discover(query()));
  }

  /**
   * One of the machine's DNS servers does not answer, and the name is searched for in many domains.
   */
  @Nested
  class OfTheMachine {
    private void configure(String servers, String search) {
      System.setProperty("dns.server", servers);
      System.setProperty("dns.search", search);
    }

    @AfterEach
    void restore() {
      System.clearProperty("dns.server");
      System.clearProperty("dns.search");
      ResolverConfig.refresh();
      Lookup.refreshDefault();
    }

    private DiscoveryProvider.Query of(String name, int seconds) {
      return new DiscoveryProvider.Query(
          Map.of("name", name), GOSSIP_PORT, Duration.ofSeconds(seconds));
    }

    @Test
    void theNextOneAnswers() throws Exception {
      try (FakeDns dead = new FakeDns()) {
        dead.unresponsive = true;
        dns.records.add(address("etcd.example.", "10.0.0.1"));
        configure(dead.address() + "," + dns.address(), "");

        assertEquals(at("10.0.0.1"), provider.discover(of("etcd.example.", 20)).peers());
      }
    }

    @Test
    void allOfThemTogetherHaveTheDeadline() {
      dns.unresponsive = true;
      configure(dns.address(), "a.example,b.example,c.example,d.example,e.example,f.example");

      E2dException e = assertThrows(E2dException.class, () -> provider.discover(of("etcd", 7)));

      assertEquals(ErrorCode.UNREACHABLE, e.code(), e.getMessage());
      assertTrue(dns.asked.get() > 1, "a lost packet is sent again");
      assertTrue(dns.asked.get() < 6, "no time is left to search every domain");
    }
  }

  @ParameterizedTest
  @CsvSource(
      nullValues = "-",
      value = {
        "'', -, -, discovery.matches.name: '' is missing",
        "a..b, -, -, discovery.matches.name: 'a..b' is not a DNS name",
        "etcd.example, 0, -, discovery.matches.port: '0' is not a port",
        "etcd.example, x, -, discovery.matches.port: 'x' is not a port",
        "etcd.example, -, 127.0.0.1:99999, discovery.matches.server: '127.0.0.1:99999' is not",
        "etcd.example, -, host.invalid, discovery.matches.server: 'host.invalid' is an unknown"
            + " host",
      })
  void invalidValuesNameTheKey(String name, String port, String server, String part) {
    Map<String, String> matches = new HashMap<>(Map.of("name", name));
    if (port != null) {
      matches.put("port", port);
    }
    if (server != null) {
      matches.put("server", server);
    }

    E2dException e = assertThrows(E2dException.class, () -> provider.discover(query(matches)));

    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertTrue(e.getMessage().startsWith(part), e.getMessage());
  }
}
