package sh.crit.e2d.config.internal.values;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import sh.crit.e2d.config.internal.values.InterfaceAddresses.Candidate;

/**
 * Chooses the address that this node advertises. The address must stay on this machine: one that
 * keepalived or kube-vip moves to another machine would lead peers to the wrong etcd.
 */
final class AddressSelector {
  private static final Comparator<Candidate> BEST =
      Comparator.comparing(AddressSelector::isVirtual)
          .thenComparing(Candidate::isOnLoopback)
          .thenComparing(Candidate::passing)
          .thenComparing(Candidate::isSingle)
          .thenComparing(each -> !each.outward())
          .thenComparing(Candidate::isIpv6)
          .thenComparingInt(Candidate::index);

  private AddressSelector() {}

  /**
   * Chooses the address to advertise.
   *
   * @param candidates this machine's addresses, with each interface's primary address first
   * @param onRoute tests whether an address is the source of a route to a peer
   * @param cloud whether the peers are discovered through a cloud API, which lists private
   *     addresses
   */
  static Optional<AdvertisedAddress> choose(
      List<Candidate> candidates, Predicate<Candidate> onRoute, boolean cloud) {
    if (candidates.size() < 2) {
      return candidates.stream().findFirst().map(one -> advertised(one, "the only one"));
    }
    Optional<AdvertisedAddress> routed =
        candidates.stream()
            .filter(onRoute)
            .min(BEST)
            .map(one -> staying(one, candidates))
            .map(one -> advertised(one, "on the route to the peers"));
    return routed
        .or(() ->
            candidates.stream()
                .filter(each -> cloud && !isVirtual(each))
                .filter(each -> each.address().isSiteLocalAddress())
                .min(BEST)
                .map(one -> advertised(one, "of the private network")))
        .or(() -> candidates.stream().min(BEST).map(AddressSelector::advertised));
  }

  /**
   * Returns the addresses that discovery lists and that belong to this machine alone, the best
   * first.
   *
   * @param sources the source addresses of the routes to the peers
   */
  static List<String> named(List<Candidate> all, Set<InetAddress> named, Set<InetAddress> sources) {
    return all.stream()
        .filter(each -> named.contains(each.address()))
        .filter(each -> !each.isSingle() || staying(each, all).equals(each))
        .filter(each -> !mayBeShared(each) || sources.contains(each.address()))
        .sorted(BEST)
        .map(Candidate::text)
        .toList();
  }

  /** Returns this machine's addresses on the routes to the peers, the best first. */
  static List<String> routed(List<Candidate> all, Set<InetAddress> sources) {
    return all.stream()
        .filter(each -> sources.contains(each.address()))
        .map(each -> staying(each, all))
        .sorted(BEST)
        .map(Candidate::text)
        .toList();
  }

  /**
   * Whether other machines may have this address too. Load balancers and container networks give
   * many machines the same address. VPNs do not.
   */
  private static boolean mayBeShared(Candidate each) {
    return each.isOnLoopback()
        || (isVirtual(each) && !each.device().matches("(tailscale|zt|wg).*"));
  }

  /**
   * Replaces a floating or temporary source address with a permanent one of the same network. This
   * is needed because the kernel prefers floating and temporary addresses as a route's source.
   */
  private static Candidate staying(Candidate source, List<Candidate> candidates) {
    return candidates.stream()
        .filter(each -> each.index() == source.index() && each.isIpv6() == source.isIpv6())
        .filter(each -> (source.isSingle() || source.passing()) && each.contains(source))
        .min(BEST)
        .orElse(source);
  }

  /**
   * Returns the address that earlier versions of e2d chose: the IPv4 address that the JDK lists
   * first for the first interface.
   */
  static Optional<Candidate> ofEarlierVersions(List<Candidate> candidates) {
    List<Candidate> ipv4 =
        candidates.stream().filter(each -> !each.isIpv6() && !each.isOnLoopback()).toList();
    return ipv4.stream()
        .min(Comparator.comparingInt(Candidate::index))
        .flatMap(first ->
            ipv4.stream()
                .filter(each -> each.index() == first.index())
                .reduce((one, next) -> next));
  }

  private static AdvertisedAddress advertised(Candidate best) {
    return advertised(best, best.outward() ? "on the default route" : "of the first network");
  }

  private static AdvertisedAddress advertised(Candidate one, String reason) {
    String why =
        isVirtual(one) ? "a network inside this machine, because there is no other" : reason;
    return new AdvertisedAddress(one.text(), one.device() + ", " + why);
  }

  static boolean isVirtual(Candidate each) {
    return !each.outward() && Address.isInside(each.device());
  }
}
