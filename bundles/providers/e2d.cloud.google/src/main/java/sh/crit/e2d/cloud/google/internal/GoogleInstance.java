package sh.crit.e2d.cloud.google.internal;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.spi.discovery.MachineCensus;
import sh.crit.e2d.spi.discovery.PeerSearch;

/**
 * An instance of Compute Engine; fields that the API leaves out are null.
 *
 * @param zone the URL of its zone
 */
record GoogleInstance(
    String id,
    String name,
    String zone,
    String status,
    Map<String, String> labels,
    List<Nic> networkInterfaces) {
  /**
   * The states of an instance that is off. In all other states an instance runs, or soon will, and
   * may have etcd's data.
   */
  private static final Pattern OFF = Pattern.compile("STOP.*|SUSPEND.*|TERMINATED|DEPROVISIONING");

  private static final Pattern ZONE = Pattern.compile("projects/([\\w.:-]+)/zones/([\\w-]+)$");

  GoogleInstance {
    Objects.requireNonNull(status, "status");
  }

  record Nic(String networkIP, String ipv6Address) {}

  /**
   * Adds the internal address of the instance's first interface to the search, or records why the
   * instance is left out.
   */
  void addTo(PeerSearch search) throws E2dException {
    Optional<String> address =
        Stream.ofNullable(networkInterfaces)
            .flatMap(List::stream)
            .findFirst()
            .map(nic -> nic.networkIP() == null ? nic.ipv6Address() : nic.networkIP());
    if (isOff()) {
      search.leaveOut("instance " + name, "its status is " + status);
    } else if (address.isEmpty()) {
      search.leaveOut("instance " + name, "it has no internal address");
    } else {
      search.add(address.get());
    }
    Matcher place = ZONE.matcher(String.valueOf(zone));
    boolean known = place.find() && id != null;
    search.describe(
        known ? MachineCensus.id(place.group(1), place.group(2) + "/" + id) : "",
        address,
        known ? place.group(2) : null,
        state());
  }

  boolean isOff() {
    return OFF.matcher(status).matches();
  }

  /**
   * Returns the instance's state. Google's status TERMINATED only means stopped, and STOPPING may
   * be either a stop or a deletion, so both map to STOPPED.
   */
  State state() {
    return switch (status) {
      case "PENDING", "PROVISIONING", "STAGING" -> State.STARTING;
      case "RUNNING" -> State.RUNNING;
      default -> State.STOPPED;
    };
  }
}
