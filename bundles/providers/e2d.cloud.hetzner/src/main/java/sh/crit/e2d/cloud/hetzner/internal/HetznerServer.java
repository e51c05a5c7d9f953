package sh.crit.e2d.cloud.hetzner.internal;

import com.google.gson.annotations.SerializedName;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.spi.discovery.MachineCensus;

/** A server as the API describes it; fields that the API leaves out are null. */
record HetznerServer(
    long id,
    String name,
    String status,
    Location location,
    @SerializedName("public_net") PublicNet publicNet,
    @SerializedName("private_net") List<Net> privateNet) {
  HetznerServer {
    Objects.requireNonNull(status);
    privateNet = privateNet == null ? List.of() : List.copyOf(privateNet);
  }

  record Location(String name, @SerializedName("network_zone") String region) {}

  record PublicNet(Net ipv4) {}

  /**
   * An IP address of a server.
   *
   * @param network the ID of the private network that the address is in
   */
  record Net(String network, String ip) {}

  /**
   * Returns e2d's ID for the server. The ID of one of its private networks stands in for the
   * project, which the API does not report: a private network belongs to only one project.
   */
  String machineId() {
    String network =
        privateNet.stream()
            .map(Net::network)
            .filter(Objects::nonNull)
            .min(String::compareTo)
            .orElse("");
    return id == 0 ? "" : MachineCensus.id(network, Long.toString(id));
  }

  String zone() {
    return location == null ? null : location.name();
  }

  String region() {
    return location == null ? null : location.region();
  }

  State state() {
    return switch (status) {
      case "initializing", "starting" -> State.STARTING;
      case "running", "migrating" -> State.RUNNING;
      case "deleting" -> State.TERMINATING;
      default -> State.STOPPED;
    };
  }

  String label() {
    return "server " + name + " (" + id + ")";
  }

  /** The server's address in the given private network, or in its first one if none is given. */
  Optional<String> privateAddress(Optional<String> network) {
    return privateNet.stream()
        .filter(net -> network.isEmpty() || network.get().equals(net.network()))
        .findFirst()
        .map(Net::ip);
  }

  Optional<String> publicAddress() {
    return Optional.ofNullable(publicNet).map(PublicNet::ipv4).map(Net::ip);
  }
}
