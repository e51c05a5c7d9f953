package com.example.listed;

import java.util.Map;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/** A plugin that finds the hosts which its own setting names. */
public final class ListedPeers implements DiscoveryProvider {
  private final String[] hosts;

  public ListedPeers(Map<String, Object> settings) {
    this.hosts = (String[]) settings.get("hosts");
  }

  @Override
  public Answer discover(Query query) {
    return Answer.of(Stream.of(hosts).map(h -> HostPort.parse(h, query.defaultPort())).toList());
  }
}
