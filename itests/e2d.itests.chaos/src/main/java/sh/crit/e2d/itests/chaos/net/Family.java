package sh.crit.e2d.itests.chaos.net;

import java.util.List;
import java.util.stream.IntStream;

/** The kind of addresses that all hosts of a network have, and nothing else but loopback. */
public enum Family {
  IPV4("10.77.0.", "/24", ""),
  IPV6("fd77::", "/64", " nodad");

  private final String prefix;
  private final String mask;
  private final String flags;

  Family(String prefix, String mask, String flags) {
    this.prefix = prefix;
    this.mask = mask;
    this.flags = flags;
  }

  /** Returns every address that a host may get. */
  public List<String> addresses() {
    return IntStream.range(1, 255).mapToObj(this::address).toList();
  }

  String address(int number) {
    return prefix + number;
  }

  String add(String address) {
    return "ip addr add " + address + mask + " dev ";
  }

  String flags() {
    return flags;
  }

  String delete(String address) {
    return "ip addr del " + address + mask + " dev ";
  }
}
