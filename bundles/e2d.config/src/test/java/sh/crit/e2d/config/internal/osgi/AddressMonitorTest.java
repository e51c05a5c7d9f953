package sh.crit.e2d.config.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.config.internal.Namespace;

/** Addresses that come and go on a real interface, in a namespace of its own. */
class AddressMonitorTest {
  @Test
  void onlyANewAddressReplacesALostOne() throws Exception {
    String output = Namespace.run(Machine.class);
    assertEquals(
        List.of(
            "no network yet: 0 ",
            "the network after the start: 1 ",
            "there: 1 ",
            "a floating address alone: 1 gone",
            "for a long time: 1 gone",
            "another family: 1 gone",
            "a new address: 2 gone",
            "renumbered by hand: 2 gone",
            "a while later: 3 gone",
            "the own address after the floating one: 4 ",
            "another network's address: 4 gone",
            "on another interface: 5 gone",
            "moved with its address: 5 ",
            "the network after that of containers: 6 "),
        output.lines().filter(line -> line.startsWith("= ")).map(l -> l.substring(2)).toList(),
        output);
  }

  /** Runs in the namespace. */
  static final class Machine {
    private static final AtomicInteger CHANGES = new AtomicInteger();
    private static final AtomicLong NOW = new AtomicLong();
    private static final AddressMonitor WATCH =
        new AddressMonitor(CHANGES::incrementAndGet, NOW::get);

    private Machine() {}

    public static void main(String[] args) throws Exception {
      // As networkd and NetworkManager set it: else the first address takes the others along.
      Files.writeString(Path.of("/proc/sys/net/ipv4/conf/all/promote_secondaries"), "1");
      ip("link set lo up");
      ip("link add eth0 type veth peer name far");
      ip("link set far up");
      ip("link set eth0 up");
      WATCH.follow("127.0.0.1");
      look("no network yet");
      ip("addr add 10.1.0.5/24 dev eth0");
      look("the network after the start");
      WATCH.follow("10.1.0.5");
      ip("addr add 10.1.0.100/32 dev eth0");
      look("there");
      ip("addr del 10.1.0.5/24 dev eth0");
      look("a floating address alone");
      later();
      look("for a long time");
      ip("addr add fd66::5/64 dev eth0 nodad");
      look("another family");
      ip("addr add 10.1.0.7/24 dev eth0");
      look("a new address");
      WATCH.follow("10.1.0.7");
      ip("addr add 10.1.0.9/24 dev eth0");
      WATCH.poll();
      ip("addr del 10.1.0.7/24 dev eth0");
      look("renumbered by hand");
      later();
      look("a while later");
      ip("addr del 10.1.0.9/24 dev eth0");
      WATCH.follow("10.1.0.100");
      ip("addr add 10.1.0.5/24 dev eth0");
      look("the own address after the floating one");
      WATCH.follow("10.1.0.5");
      ip("link add eth1 type veth peer name far1");
      ip("link set far1 up");
      ip("link set eth1 up");
      ip("addr flush dev eth0");
      ip("addr add 10.9.0.5/24 dev eth1");
      look("another network's address");
      later();
      look("on another interface");
      ip("addr add 10.1.0.5/24 dev eth1");
      look("moved with its address");
      ip("addr flush dev eth1");
      ip("link add docker0 type bridge");
      ip("link set docker0 up");
      ip("link set far master docker0");
      ip("addr add 172.17.0.1/16 dev docker0");
      WATCH.follow("172.17.0.1");
      ip("addr add 10.1.0.5/24 dev eth1");
      look("the network after that of containers");
    }

    private static void later() {
      NOW.addAndGet(TimeUnit.MINUTES.toNanos(1));
    }

    @SuppressWarnings("SystemOut")
    private static void look(String when) {
      WATCH.poll();
      String gone = WATCH.warning().isPresent() ? "gone" : "";
      System.out.println("= " + when + ": " + CHANGES.get() + " " + gone);
    }

    private static void ip(String words) throws Exception {
      List<String> line = List.of(("ip " + words).split(" ", -1));
      if (new ProcessBuilder(line).inheritIO().start().waitFor() != 0) {
        throw new IllegalStateException(words);
      }
    }
  }
}
