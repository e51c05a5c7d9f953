package sh.crit.e2d.discovery.digitalocean.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.MachineCensus;
import sh.crit.e2d.spi.discovery.PeerSearch;

/**
 * Discovers the active droplets that have all the configured tags. Each key of discovery.matches is
 * a tag; a key with a value stands for the tag {@code key:value}.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=digitalocean/tags")
public final class DropletTags implements DiscoveryProvider {
  /**
   * DigitalOcean allows 5,000 requests an hour per token. At this interval, a node that waits for
   * its peers uses 200 of them to list droplets.
   */
  private static final Duration WAITING_INTERVAL = Duration.ofSeconds(18);

  private static final Duration LOOKUP_INTERVAL = Duration.ofMinutes(3);
  private static final Duration LIST_LIFE = Duration.ofSeconds(10);

  private final DropletApi api;
  private final MachineCensus census;

  /** The regions in which matching droplets have been found. */
  private final Set<String> regions = new HashSet<>();

  /** Uses the environment of this process. */
  @Activate
  public DropletTags() {
    this(System.getenv());
  }

  DropletTags(Map<String, String> environment) {
    this(environment, System::nanoTime);
  }

  DropletTags(Map<String, String> environment, LongSupplier nanos) {
    this.api = new DropletApi(environment);
    this.census =
        new MachineCensus(
            LIST_LIFE,
            LOOKUP_INTERVAL,
            nanos,
            this::list,
            (search, scope, key) -> api.denies(key, search.left()));
  }

  @Deactivate
  void close() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    return census.discover(search(query));
  }

  @Override
  public Duration waitingInterval() {
    return WAITING_INTERVAL;
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    PeerSearch search = search(query);
    List<CloudMachine> all = new ArrayList<>(census.listed(search));
    Map<String, String> translated =
        DropletIds.translate(ids, all.stream().map(CloudMachine::id).sorted().toList());
    Set<String> gone = census.gone(search, all, Set.copyOf(translated.values()));
    translated.keySet().stream()
        .sorted()
        .filter(id -> gone.contains(translated.get(id)))
        .forEach(id -> all.add(CloudMachine.gone(id)));
    return Optional.of(all);
  }

  @Override
  public List<Advice> examine(Query query, String id) throws E2dException {
    if (api.tagged(tags(query.matches()).first(), query.deadline()).stream()
        .allMatch(Droplet::hasVpc)) {
      return List.of();
    }
    return List.of(
        new Advice(
            Result.WARNING,
            "the token cannot read the droplets' VPC, so a new token may keep the nodes from proving that a droplet is gone",
            "use a token that also has the scope vpc:read"));
  }

  @Override
  public Optional<State> state(Query query, String id) throws E2dException {
    if (!DropletIds.isValid(id)) {
      return Optional.empty();
    }
    return api.droplet(DropletIds.number(id), query.deadline())
        .filter(droplet -> regions.isEmpty() || regions.contains(droplet.zone()))
        .map(Droplet::state);
  }

  private static NavigableSet<String> tags(Map<String, String> matches) throws E2dException {
    NavigableSet<String> tags = new TreeSet<>();
    matches.forEach((name, value) -> tags.add(value.isEmpty() ? name : name + ":" + value));
    if (tags.isEmpty()) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "discovery.digitalocean",
          "discovery.matches",
          "discovery.matches: has no tag; specify the tag of the droplets, as in {etcd: ''}");
    }
    return tags;
  }

  private void list(PeerSearch search) throws E2dException {
    NavigableSet<String> tags = tags(search.matches());
    Collection<Droplet> droplets = api.tagged(tags.first(), search.left());
    if (droplets.isEmpty() && !search.matches().containsKey(tags.first())) {
      // The tag was built as key:value. Give a hint, because e2d's Go version ignores the value and
      // matches the key alone.
      search.leaveOut(
          "all droplets",
          "none has the tag " + tags.first() + "; to match a key alone, set its value to ''");
    }
    for (Droplet droplet : droplets) {
      Optional<String> why = droplet.whyExcluded(tags);
      if (why.isPresent()) {
        search.leaveOut(droplet.label(), why.get());
      } else {
        search.add(droplet.address().orElseThrow());
      }
      if (droplet.missingTag(tags).isEmpty()) {
        String id = MachineCensus.id(api.scope(droplet), droplet.id().toString());
        regions.add(droplet.zone());
        search.describe(id, droplet.address(), droplet.zone(), droplet.state());
      }
    }
  }

  private static PeerSearch search(Query query) {
    return new PeerSearch(query, "discovery.digitalocean", "DigitalOcean's API");
  }
}
