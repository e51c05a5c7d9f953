package sh.crit.e2d.discovery.digitalocean.internal;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine.State;

/**
 * A droplet as the API describes it; fields that the API leaves out are null.
 *
 * @param id its ID
 * @param name its host name
 * @param status {@code active} if it is running
 * @param tags all its tags, which are only returned to a token with the scope {@code tag:read}
 * @param networks its addresses
 * @param vpc_uuid its private network, which is only returned to a token with the scope {@code
 *     vpc:read}
 */
record Droplet(
    Long id,
    String name,
    String status,
    List<String> tags,
    Networks networks,
    Region region,
    String vpc_uuid) {
  /** A data center. */
  record Region(String slug) {}

  /** The droplet's IPv4 and IPv6 addresses. */
  record Networks(List<Network> v4, List<Network> v6) {}

  /**
   * One address.
   *
   * @param type {@code private} or {@code public}
   */
  record Network(String ip_address, String type) {}

  /** Whether the droplet has all the fields that the API always returns. */
  boolean isComplete() {
    return id != null && status != null && networks != null;
  }

  boolean hasVpc() {
    return vpc_uuid != null && !vpc_uuid.isEmpty();
  }

  String zone() {
    return region == null ? null : region.slug();
  }

  State state() {
    return switch (status) {
      case "new" -> State.STARTING;
      case "active" -> State.RUNNING;
      default -> State.STOPPED;
    };
  }

  /** Returns a wanted tag that the droplet lacks. Tags are not case-sensitive, as in the API. */
  Optional<String> missingTag(Set<String> wanted) {
    return wanted.stream()
        .filter(tag -> tags.stream().noneMatch(tag::equalsIgnoreCase))
        .findFirst();
  }

  String label() {
    return "droplet " + (name == null ? "" : name + " ") + "(" + id + ")";
  }

  /** Returns why the droplet is not a peer; empty if it is one. */
  Optional<String> whyExcluded(Set<String> wanted) {
    if (!"active".equals(status)) {
      return Optional.of("its status is " + status);
    }
    return missingTag(wanted)
        .map(tag -> "it lacks the tag " + tag)
        .or(() -> address().isEmpty() ? Optional.of("it has no address") : Optional.empty());
  }

  /**
   * Returns the droplet's address. The private one is preferred, because traffic to the public one
   * costs money and may be blocked.
   */
  Optional<String> address() {
    return of("private", true).or(() -> of("public", true)).or(() -> of("public", false));
  }

  private Optional<String> of(String type, boolean v4) {
    return Stream.ofNullable(v4 ? networks.v4() : networks.v6())
        .flatMap(List::stream)
        .filter(n ->
            n != null
                && type.equals(n.type())
                && n.ip_address() != null
                && !n.ip_address().isBlank())
        .map(Network::ip_address)
        .findFirst();
  }
}
