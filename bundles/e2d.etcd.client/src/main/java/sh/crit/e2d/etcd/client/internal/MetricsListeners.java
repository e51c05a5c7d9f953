package sh.crit.e2d.etcd.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.transport.MemberUrl;

/**
 * Finds the endpoints at which a member may serve its metrics. With {@code
 * --listen-client-http-urls}, the member's client port serves only gRPC, and no etcd API reports
 * the HTTP port.
 *
 * @param flags etcd's flags as far as they are known, each as {@code name=value}
 * @param companion whether e2d is the companion of an etcd that it does not run, and whose flags it
 *     may therefore not all know
 */
record MetricsListeners(List<String> flags, boolean companion) {
  static final MetricsListeners CLIENT_PORT_ONLY = new MetricsListeners(List.of(), false);

  private static final int CLIENT_PORT = 2379;
  private static final int TALOS_HTTP_PORT = 2383;
  private static final HostPort K3S_AND_RKE2_METRICS = new HostPort("127.0.0.1", 2381);

  /**
   * Returns the candidate endpoints, most likely first. Any of them may belong to another member.
   */
  List<Endpoint> of(Endpoint member) {
    List<Endpoint> all = new ArrayList<>(inFlag("listen-client-http-urls=", member));
    all.add(member);
    all.addAll(inFlag("listen-metrics-urls=", member));
    if (companion && member.target().port() == CLIENT_PORT) {
      all.add(new Endpoint(member.name(), K3S_AND_RKE2_METRICS, false));
      HostPort talos = new HostPort(member.target().host(), TALOS_HTTP_PORT);
      all.add(new Endpoint(member.name(), talos, member.tls()));
    }
    return all.stream().distinct().toList();
  }

  private List<Endpoint> inFlag(String prefix, Endpoint member) {
    return flags.stream()
        .filter(flag -> flag.startsWith(prefix))
        .flatMap(flag -> Stream.of(flag.substring(prefix.length()).split(",")))
        .flatMap(url -> MemberUrl.parse(url.strip()).stream())
        .flatMap(url -> at(url, member))
        .toList();
  }

  /**
   * Returns the endpoints for a listen URL. A companion also tries the member's own host, because a
   * member on another machine probably uses the same port.
   */
  private Stream<Endpoint> at(MemberUrl url, Endpoint member) {
    String listener = OwnListener.reachable(url.host());
    return (companion ? Stream.of(member.target().host(), listener) : Stream.of(listener))
        .map(host -> new Endpoint(member.name(), new HostPort(host, url.port()), url.tls()));
  }
}
