package sh.crit.e2d.itests.harness;

import java.util.List;

/** A loopback address of this machine, whose other addresses and ports other tests use. */
public record Loopback(String address, Ports ports) implements NodeMachine {
  /** Returns 127.0.0.1 with free ports. */
  public static Loopback free() {
    return new Loopback("127.0.0.1", Ports.free(List.of("127.0.0.1")));
  }

  @Override
  public String settings() {
    return "host: %1$s%nclientAddr: %1$s:%2$d%npeerAddr: %1$s:%3$d%ngossipAddr: %1$s:%4$d%n"
        .formatted(address, ports.client(), ports.peer(), ports.gossip());
  }
}
