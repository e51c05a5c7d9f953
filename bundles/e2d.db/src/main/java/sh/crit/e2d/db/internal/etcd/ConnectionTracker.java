package sh.crit.e2d.db.internal.etcd;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Holds a random ID that changes with every reconnect. Safe for use by several threads. */
final class ConnectionTracker {
  private final SecureRandom random = new SecureRandom();

  /** The channels that have stayed connected since they answered. */
  private final Set<ManagedChannel> connected = ConcurrentHashMap.newKeySet();

  private volatile int id = random.nextInt();

  int id() {
    return id;
  }

  void renew() {
    id = random.nextInt();
  }

  boolean isConnected(ManagedChannel channel) {
    return connected.contains(channel);
  }

  void renewUnlessConnected(ManagedChannel channel) {
    if (!isConnected(channel)) {
      renew();
    }
  }

  void answered(ManagedChannel channel) {
    renewUnlessConnected(channel);
    if (connected.add(channel)) {
      channel.notifyWhenStateChanged(ConnectivityState.READY, () -> connected.remove(channel));
    }
  }
}
