package sh.crit.e2d.discovery.dns.internal;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Discovers peers from the A and AAAA records of a DNS name, as in round-robin DNS or a Kubernetes
 * headless service. All peers have the same port.
 */
@Component(service = DiscoveryProvider.class, property = DiscoveryProvider.TYPE_PROPERTY + "=dns/a")
public final class DnsAddresses implements DiscoveryProvider, AutoCloseable {
  /**
   * Stops the DNS client's thread, which would otherwise keep an old version of the bundle in
   * memory.
   */
  @Deactivate
  @Override
  public void close() {
    DnsQuestion.end();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    DnsQuestion question = DnsQuestion.of(query);
    int port = question.port().orElse(query.defaultPort());
    List<HostPort> peers = new ArrayList<>();
    for (Record found : records(question)) {
      address(found).ifPresent(a -> peers.add(new HostPort(a.getHostAddress(), port)));
    }
    return Answer.of(peers);
  }

  /**
   * Looks up A and AAAA records. An "unknown name" error is ignored if the other lookup finds
   * records, because some servers, such as Podman's, also return that error for a name that merely
   * has no address of the requested type.
   */
  private static List<Record> records(DnsQuestion question) throws E2dException {
    List<Record> records = new ArrayList<>();
    Optional<E2dException> unknown = Optional.empty();
    for (int type : new int[] {Type.A, Type.AAAA}) {
      try {
        records.addAll(question.ask(type));
      } catch (E2dException e) {
        if (e.code() != ErrorCode.NOT_FOUND) {
          throw e;
        }
        unknown = Optional.of(e);
      }
    }
    if (unknown.isPresent() && records.isEmpty()) {
      throw unknown.get();
    }
    return records;
  }

  /** Returns the address of an A or AAAA record; empty for other records, such as aliases. */
  private static Optional<InetAddress> address(Record found) {
    if (found instanceof ARecord a) {
      return Optional.of(a.getAddress());
    }
    return found instanceof AAAARecord a ? Optional.of(a.getAddress()) : Optional.empty();
  }
}
