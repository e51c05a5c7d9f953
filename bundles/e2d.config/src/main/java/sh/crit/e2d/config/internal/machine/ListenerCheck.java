package sh.crit.e2d.config.internal.machine;

import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.EtcdFlags;
import sh.crit.e2d.config.internal.values.HostAddresses;

/** Checks all addresses of a node. A port that the node itself holds is not reported as in use. */
record ListenerCheck(
    LoadResult.Loaded loaded,
    Occasion occasion,
    RecordedProcesses own,
    HostAddresses hosts,
    Problems problems) {
  void check() {
    Configuration configuration = loaded.configuration();
    AddressCheck addresses = new AddressCheck(hosts, problems);
    addresses.own(
        configuration.host(),
        loaded.isHostDetected()
            ? new ValueOrigin("default", 0, Keys.HOST.fullName())
            : loaded.origin(Keys.HOST));
    // For e2d's own listeners, a port counts as free if e2d holds it, but not if etcd does, because
    // etcd keeps running when e2d is updated.
    Supplier<Stream<ProcessHandle>> e2d = own.e2d()::stream;
    if (!configuration.isCompanion()) {
      etcd(configuration);
      free(Keys.LISTEN_GOSSIP, configuration.network().gossip(), e2d, true);
    }
    configuration.get(Keys.LISTEN_WEB).configured().ifPresent(at -> web(Keys.LISTEN_WEB, at, e2d));
    configuration.get(Keys.LISTEN_PAGE).ifPresent(at -> web(Keys.LISTEN_PAGE, at, e2d));
    if (occasion instanceof Occasion.Validation || occasion.sets(Keys.INITIAL_PEERS)) {
      addresses.peers(configuration.get(Keys.INITIAL_PEERS), loaded.origin(Keys.INITIAL_PEERS));
    }
  }

  private void etcd(Configuration configuration) {
    boolean starts = occasion instanceof Occasion.Start;
    if (starts && own.etcd().isPresent()) {
      // Skip etcd's ports: the starting node adopts the running etcd, which keeps them.
      return;
    }
    Supplier<Stream<ProcessHandle>> holders = own::all;
    free(Keys.LISTEN_CLIENT, configuration.network().client(), holders, true);
    free(Keys.LISTEN_PEER, configuration.network().peer(), holders, true);
    // A port in use is an error only in a validation or if a command sets etcd.flags. Otherwise it
    // is a warning, because the node can fall back to the last flags that worked.
    boolean required = occasion instanceof Occasion.Validation || occasion.sets(Keys.ETCD_FLAGS);
    for (String flag : EtcdFlags.LISTENING) {
      EtcdFlags.listeners(configuration.get(Keys.ETCD_FLAGS), flag)
          .forEach(at -> free(Keys.ETCD_FLAGS, at, holders, required));
    }
  }

  /**
   * Checks that a web address is free. A conflict is an error only if a command sets the address,
   * because a node can run without its metrics and status page.
   */
  private void web(Key<?> key, HostPort at, Supplier<Stream<ProcessHandle>> holders) {
    free(key, new Listener(at.host(), at, false), holders, occasion.sets(key));
  }

  private void free(
      Key<?> key, Listener listener, Supplier<Stream<ProcessHandle>> holders, boolean required) {
    if (isKeptByRunningNode(key)) {
      return;
    }
    Problems optional = new Problems(loaded.version());
    new AddressCheck(hosts, required ? problems : optional)
        .free(listener, loaded.origin(key), holders);
    optional.errors().forEach(each -> problems.warn(each.origin(), each.message()));
  }

  /**
   * Whether the running node keeps this port unchanged. Such a port is not probed, because the node
   * may be about to reopen it.
   */
  private boolean isKeptByRunningNode(Key<?> key) {
    boolean unchanged =
        occasion
            .before()
            .filter(old -> old.get(key).equals(loaded.configuration().get(key)))
            .isPresent();
    return own.e2d().isPresent() && unchanged && !occasion.sets(key);
  }
}
