package sh.crit.e2d.discovery.dns.internal;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.xbill.DNS.Cache;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.Name;
import org.xbill.DNS.NioClient;
import org.xbill.DNS.Record;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.ResolverConfig;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;

/**
 * Looks up the configured DNS name for discovery. A name without records of the requested type
 * yields an empty result, whereas an unknown name or a missing response is a failure. The JDK's
 * resolver cannot distinguish these cases.
 */
final class DnsQuestion {
  private static final int DNS_PORT = 53;
  private static final Duration A_SERVER = Duration.ofSeconds(2);

  private final Name name;
  private final OptionalInt port;
  private final DeadlineResolver resolver;
  private final Resolver byTcp;

  private DnsQuestion(Name name, OptionalInt port, DeadlineResolver resolver, Resolver byTcp) {
    this.name = name;
    this.port = port;
    this.resolver = resolver;
    this.byTcp = byTcp;
  }

  /**
   * Reads {@code name}, {@code port} and {@code server} from discovery.matches.
   *
   * @throws E2dException BAD_CONFIGURATION, with the configuration key that is invalid
   */
  static DnsQuestion of(Query query) throws E2dException {
    Map<String, String> matches = query.matches();
    Name name = name(matches.getOrDefault("name", "").strip());
    OptionalInt port = port(matches.getOrDefault("port", "").strip());
    ExtendedResolver servers = servers(matches.getOrDefault("server", "").strip());
    // Use a short timeout per server, so that an unreachable server or a lost packet leaves time
    // for further attempts.
    for (Resolver server : servers.getResolvers()) {
      server.setTimeout(A_SERVER);
    }
    return new DnsQuestion(
        name, port, new DeadlineResolver(servers, query.deadline()), byTcp(servers.getResolvers()));
  }

  private static Resolver byTcp(Resolver[] servers) {
    List<Resolver> same = new ArrayList<>();
    for (Resolver server : servers) {
      if (server instanceof SimpleResolver known) {
        same.add(new SimpleResolver(known.getAddress()));
      }
    }
    ExtendedResolver resolver = new ExtendedResolver(same);
    resolver.setTCP(true);
    resolver.setRetries(1);
    return resolver;
  }

  /**
   * Stops the DNS client's thread; the next query starts a new one. A concurrent query may keep the
   * thread running, so this method waits only briefly.
   */
  static void end() {
    Thread closing = new Thread(NioClient::close, "dns-closing");
    closing.setDaemon(true);
    closing.start();
    try {
      closing.join(A_SERVER.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the port of all peers; empty for the default. */
  OptionalInt port() {
    return port;
  }

  /**
   * Returns the name's records of a type, following aliases; empty if it has none.
   *
   * @throws E2dException NOT_FOUND if there is no such name; UNREACHABLE if no server answers
   */
  List<Record> ask(int type) throws E2dException {
    Lookup lookup = lookup(type, resolver);
    Record[] found = lookup.run();
    return switch (lookup.getResult()) {
      case Lookup.SUCCESSFUL -> whole(type, List.of(found));
      case Lookup.TYPE_NOT_FOUND -> List.of();
      case Lookup.HOST_NOT_FOUND ->
          throw new E2dException(
              ErrorCode.NOT_FOUND,
              "discovery.dns",
              name.toString(),
              "discovery.matches.name: there is no name '"
                  + name.toString(true)
                  + "' in DNS; create its records, or correct it");
      default ->
          throw new E2dException(
              Thread.currentThread().isInterrupted() ? ErrorCode.CANCELLED : ErrorCode.UNREACHABLE,
              "discovery.dns",
              name.toString(),
              "DNS could not be queried for "
                  + Type.string(type)
                  + " of '"
                  + name.toString(true)
                  + "': "
                  + lookup.getErrorString());
    };
  }

  private Lookup lookup(int type, Resolver servers) {
    Lookup lookup = new Lookup(name, type);
    lookup.setResolver(servers);
    // Bypass caching by using an empty cache, because the caller decides when to query again.
    lookup.setCache(new Cache(DClass.IN));
    // Skip the hosts file: it has only one address for a name, often that of this machine.
    lookup.setHostsFileParser(null);
    return lookup;
  }

  /**
   * Repeats the query over TCP, because Consul sends only a few records over UDP, without marking
   * the response as truncated. If TCP does not respond soon, the records from UDP are used.
   */
  private List<Record> whole(int type, List<Record> came) {
    Duration third = resolver.getTimeout().dividedBy(3);
    Duration soon = third.compareTo(A_SERVER) < 0 ? third : A_SERVER;
    Lookup again = lookup(type, new DeadlineResolver(byTcp, soon));
    Record[] found = again.run();
    return again.getResult() == Lookup.SUCCESSFUL && found.length > came.size()
        ? List.of(found)
        : came;
  }

  private static Name name(String text) throws E2dException {
    if (text.isEmpty()) {
      throw wrong("name", text, "is missing; specify the DNS name to look up");
    }
    try {
      return Name.fromString(text);
    } catch (TextParseException e) {
      throw wrong("name", text, "is not a DNS name: " + e.getMessage());
    }
  }

  private static OptionalInt port(String text) throws E2dException {
    if (text.isEmpty()) {
      return OptionalInt.empty();
    }
    try {
      int port = Integer.parseInt(text);
      if (port >= 1 && port <= 65535) {
        return OptionalInt.of(port);
      }
      throw wrong("port", text, "is not a port; use 1 to 65535");
    } catch (NumberFormatException e) {
      throw wrong("port", text, "is not a port; use 1 to 65535");
    }
  }

  private static ExtendedResolver servers(String text) throws E2dException {
    try {
      if (text.isEmpty()) {
        // Reload the resolver configuration, because the system's DNS servers may have changed.
        ResolverConfig.refresh();
        Lookup.refreshDefault();
        return new ExtendedResolver();
      }
      HostPort server = HostPort.parse(text, DNS_PORT);
      InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
      if (address.isUnresolved()) {
        throw wrong("server", text, "is an unknown host; specify the address of a DNS server");
      }
      return new ExtendedResolver(List.of(new SimpleResolver(address)));
    } catch (IllegalArgumentException e) {
      throw wrong("server", text, "is not the address of a DNS server: " + e.getMessage());
    }
  }

  private static E2dException wrong(String key, String value, String why) {
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION,
        "discovery.dns",
        "discovery.matches." + key,
        "discovery.matches." + key + ": '" + value + "' " + why);
  }
}
