package sh.crit.e2d.cloud.hetzner.internal;

import com.google.gson.annotations.SerializedName;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A server as the API describes it; fields that the API leaves out are null. */
record HetznerServer(
    long id,
    String name,
    String status,
    @SerializedName("public_net") PublicNet publicNet,
    @SerializedName("private_net") List<Net> privateNet) {
  HetznerServer {
    Objects.requireNonNull(status);
    privateNet = privateNet == null ? List.of() : List.copyOf(privateNet);
  }

  record PublicNet(Net ipv4) {}

  /**
   * An address.
   *
   * @param network the number of its private network
   */
  record Net(String network, String ip) {}

  String label() {
    return "server " + name + " (" + id + ")";
  }

  /** The address in this private network, or else in its first one. */
  Optional<String> inside(Optional<String> network) {
    return privateNet.stream()
        .filter(net -> network.isEmpty() || network.get().equals(net.network()))
        .findFirst()
        .map(Net::ip);
  }

  Optional<String> outside() {
    return Optional.ofNullable(publicNet).map(PublicNet::ipv4).map(Net::ip);
  }
}
