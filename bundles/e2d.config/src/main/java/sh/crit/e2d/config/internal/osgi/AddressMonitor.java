package sh.crit.e2d.config.internal.osgi;

import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.config.internal.values.Address;

/**
 * Detects that this machine's address was replaced, for example by a new DHCP lease.
 *
 * <p>If the machine had only loopback, the first network that comes up provides the replacement.
 * Otherwise a new address on the same interface is accepted at once. Two other kinds are accepted
 * only after the old address has been gone for a while: an address that existed before, which may
 * be about to move to another machine, and an address on another interface, which may belong to
 * another network. Neither is accepted if it is a floating IP or internal to this machine.
 */
final class AddressMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(AddressMonitor.class);
  private static final long AWAY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Runnable changed;
  private final LongSupplier nanos;
  private InetAddress address;
  private String device = "";

  /** The addresses that this machine had when the monitored address was last seen. */
  private Set<InetAddress> known = Set.of();

  private long seenNanos;
  private Optional<String> warning = Optional.empty();

  AddressMonitor(Runnable changed) {
    this(changed, System::nanoTime);
  }

  AddressMonitor(Runnable changed, LongSupplier nanos) {
    this.changed = changed;
    this.nanos = nanos;
  }

  /**
   * Monitors the given address, or nothing if it is null. Host names and the addresses of other
   * machines are not monitored.
   */
  synchronized void follow(String host) {
    try {
      InetAddress literal =
          host == null || !Address.isLiteral(host) ? null : InetAddress.getByName(host);
      if (literal != null && literal.equals(address)) {
        // This address is already monitored, so keep the state. If the address is gone, its
        // interface could not be looked up again.
        return;
      }
      address = null;
      warning = Optional.empty();
      NetworkInterface own = literal == null ? null : NetworkInterface.getByInetAddress(literal);
      if (own != null) {
        address = literal;
        device = own.getName();
        // The network may have come up since loopback was chosen, so treat every address as new.
        known = own.isLoopback() ? Set.of() : addresses().keySet();
        seenNanos = nanos.getAsLong();
      }
    } catch (UnknownHostException | SocketException e) {
      LOG.debug("{} cannot be followed", host, e);
    }
  }

  /** Checks once whether the address was replaced. */
  void poll() {
    if (isReplaced()) {
      LOG.warn("{} is no longer the address of this machine", address.getHostAddress());
      changed.run();
    }
  }

  /** Returns a warning if the address is gone. */
  synchronized Optional<String> warning() {
    return warning;
  }

  private synchronized boolean isReplaced() {
    if (address == null) {
      return false;
    }
    try {
      Map<InetAddress, Place> now = addresses();
      Set<InetAddress> before = known;
      if (address.isLoopbackAddress()) {
        known = now.keySet();
        return hasNewNetwork(now, before);
      }
      if (now.containsKey(address)) {
        known = now.keySet();
        device = now.get(address).device();
        seenNanos = nanos.getAsLong();
        warning = Optional.empty();
        // A floating or internal address may have been chosen only because the network came up
        // late, so replace it when a network appears.
        return !now.get(address).lasting() && hasNewNetwork(now, before);
      }
      boolean away = nanos.getAsLong() - seenNanos > AWAY_NANOS;
      warning = Optional.of(gone());
      return now.entrySet().stream()
          .anyMatch(each -> {
            boolean fresh = isNew(each.getKey(), before);
            boolean here = each.getValue().device().equals(device);
            return (here && fresh)
                || (away
                    && each.getValue().lasting()
                    && (fresh || (here && isNew(each.getKey(), Set.of()))));
          });
    } catch (SocketException e) {
      LOG.debug("cannot list the addresses of this machine", e);
      return false;
    }
  }

  private boolean hasNewNetwork(Map<InetAddress, Place> now, Set<InetAddress> before) {
    return now.entrySet().stream()
        .anyMatch(each -> each.getValue().lasting() && isNew(each.getKey(), before));
  }

  private String gone() {
    return WaitingState.OWN_ADDRESS.of(address.getHostAddress()).line();
  }

  private boolean isNew(InetAddress other, Set<InetAddress> before) {
    return other.getClass() == address.getClass() && !before.contains(other);
  }

  /**
   * The interface of an address.
   *
   * @param lasting whether the address is in a network shared with other machines, and so is
   *     neither a floating IP (/32 or /128) nor internal to this machine
   */
  private record Place(String device, boolean lasting) {}

  private static Map<InetAddress, Place> addresses() throws SocketException {
    Map<InetAddress, Place> found = new HashMap<>();
    for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (each.isLoopback() || !each.isUp()) {
        continue;
      }
      for (InterfaceAddress one : each.getInterfaceAddresses()) {
        int bits = one.getAddress().getAddress().length * Byte.SIZE;
        boolean lasting = one.getNetworkPrefixLength() < bits && !Address.isInside(each.getName());
        if (!one.getAddress().isLinkLocalAddress()) {
          found.put(one.getAddress(), new Place(each.getName(), lasting));
        }
      }
    }
    return found;
  }
}
