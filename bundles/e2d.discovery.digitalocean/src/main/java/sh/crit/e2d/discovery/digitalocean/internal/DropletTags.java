package sh.crit.e2d.discovery.digitalocean.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * The active droplets that have all the tags. Each key of the matches is a tag; with a value it is
 * the tag {@code key:value}.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=digitalocean/tags")
public final class DropletTags implements DiscoveryProvider {
  private final DropletApi api;

  /** Uses the environment of this process. */
  @Activate
  public DropletTags() {
    this(System.getenv());
  }

  DropletTags(Map<String, String> environment) {
    this.api = new DropletApi(environment);
  }

  @Deactivate
  void close() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    TreeSet<String> tags = new TreeSet<>();
    query.matches().forEach((name, value) -> tags.add(value.isEmpty() ? name : name + ":" + value));
    if (tags.isEmpty()) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "discovery.digitalocean",
          "discovery.matches",
          "discovery.matches: names no tag; write the tag of the droplets, as in {etcd: ''}");
    }
    List<HostPort> peers = new ArrayList<>();
    List<String> leftOut = new ArrayList<>();
    for (Droplet droplet : api.tagged(tags.first(), query.deadline())) {
      Optional<String> why = droplet.whyExcluded(tags);
      why.ifPresentOrElse(
          reason -> leftOut.add(droplet.label() + ": " + reason),
          () -> peers.add(new HostPort(droplet.address().orElseThrow(), query.defaultPort())));
    }
    return new Answer(peers, leftOut);
  }
}
