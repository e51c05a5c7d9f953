package sh.crit.e2d.config.internal.values;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue.Items;
import sh.crit.e2d.config.internal.model.GivenValue.Pair;
import sh.crit.e2d.config.internal.model.GivenValue.Pairs;
import sh.crit.e2d.config.internal.model.GivenValue.Scalar;
import sh.crit.e2d.config.internal.model.MessageText;

/** Reads the settings of discovery. */
public final class DiscoveryValues {
  private static final String STATIC = "static";
  private static final String FILE = "file";
  private static final String PATH = "path";

  /** Maps the discovery type names of early releases of e2d's Go implementation to current ones. */
  private static final Map<String, String> OLDER_TYPES =
      Map.of(
          "aws-autoscaling-group", "aws/autoscaling-group",
          "ec2-tags", "aws/tags",
          "do-tags", "digitalocean/tags");

  private final Draft draft;
  private final ValueParser values;
  private final Map<String, DiscoveryOffer> offers;
  private final Map<String, String> environment;
  private final String remedy;

  private DiscoveryValues(ValueParser values) {
    this.draft = values.draft();
    this.values = values;
    this.offers = DiscoveryOffer.byType(values.provided().discoveryTypes());
    this.remedy = values.provided().remedy();
    this.environment = values.environment();
  }

  public static String readType(ValueParser values, Key<?> key) {
    return values.parsed(key, new DiscoveryValues(values)::type);
  }

  public static Map<String, String> readMatches(ValueParser values, Key<?> key) {
    DiscoveryValues discovery = new DiscoveryValues(values);
    String type = values.get(Keys.DISCOVERY_TYPE);
    Map<String, String> matches = discovery.matches(type);
    if (values.isValid(Keys.DISCOVERY_TYPE)
        && values.isValid(key)
        && discovery.offers.containsKey(type)) {
      discovery.check(discovery.offers.get(type), matches);
    }
    return Collections.unmodifiableMap(matches);
  }

  /** Reports the keys in discovery.matches that are missing or unknown for a discovery type. */
  private void check(DiscoveryOffer offer, Map<String, String> matches) {
    Optional<Scalar> type = draft.scalar(Keys.DISCOVERY_TYPE);
    if (type.isEmpty()) {
      return;
    }
    for (Pair pair : draft.pairs(Keys.DISCOVERY_MATCHES).map(Pairs::pairs).orElse(List.of())) {
      offer
          .known()
          .filter(known -> !known.contains(pair.name()))
          .ifPresent(known -> refuseUnknown(offer, pair, known));
    }
    offer
        .missing(matches.keySet())
        .ifPresent(
            key -> values.refuse(Keys.DISCOVERY_TYPE, type.get(), "needs " + inMatches(key)));
    offer
        .missing(environment)
        .ifPresent(what -> values.refuse(Keys.DISCOVERY_TYPE, type.get(), "needs " + what));
  }

  private static String inMatches(String key) {
    return key.indexOf(' ') >= 0
        ? key + " in discovery.matches"
        : "discovery.matches." + key + "; set it";
  }

  private void refuseUnknown(DiscoveryOffer offer, Pair pair, Set<String> known) {
    String near =
        Spelling.nearest(pair.name(), known)
            .map(name -> "did you mean " + name + "? Known: ")
            .orElse("known: ");
    values.refuse(
        Keys.DISCOVERY_MATCHES,
        pair.value().origin(),
        MessageText.quoted(pair.name())
            + " is not supported by "
            + offer.type()
            + "; "
            + near
            + String.join(", ", known));
  }

  private String type(String written) {
    String lower = written.toLowerCase(Locale.ROOT);
    String text = OLDER_TYPES.getOrDefault(lower, lower);
    boolean form =
        !text.isEmpty()
            && text.length() <= 64
            && MessageText.madeOf(text, "/-")
            && text.indexOf('/') == text.lastIndexOf('/')
            && !text.startsWith("/")
            && !text.endsWith("/");
    boolean provided = offers.isEmpty() || offers.containsKey(text) || text.equals(STATIC);
    if (form && provided) {
      return text;
    }
    Set<String> types = new TreeSet<>(offers.keySet());
    types.add(STATIC);
    String near =
        Spelling.nearest(text, types).map(type -> "did you mean " + type + "? ").orElse("");
    throw new IllegalArgumentException(
        "is not an available discovery type; "
            + near
            + (near.isEmpty() ? "known" : "Known")
            + ": "
            + String.join(", ", types)
            + (form ? remedy : ""));
  }

  public static List<HostPort> readPeers(ValueParser values, Key<?> key) {
    String host = values.get(Keys.HOST);
    int gossipPort = values.get(Keys.LISTEN_GOSSIP).port();
    List<HostPort> peers = new ArrayList<>();
    for (Scalar item : values.draft().items(key).map(Items::items).orElse(List.of())) {
      try {
        Address address = Address.ofPeer(item.text(), gossipPort);
        String reached = Address.isUnspecified(address.host()) ? host : address.host();
        HostPort peer = new HostPort(reached, address.port());
        if (!peers.contains(peer)) {
          peers.add(peer);
        }
      } catch (IllegalArgumentException e) {
        values.refuse(key, item, e.getMessage());
      }
    }
    return List.copyOf(peers);
  }

  /**
   * Returns the absolute path of the file that the discovery type "file" reads. If the available
   * discovery types are not known, an invalid path is accepted, because a node with data must be
   * able to start.
   */
  private String file(Scalar written) {
    try {
      Path file = PathValues.absolute(written);
      PathValues.warnOfUnreadable(values, written, file);
      return file.toString();
    } catch (IllegalArgumentException e) {
      if (!offers.isEmpty()) {
        values.refuse(Keys.DISCOVERY_MATCHES, written, e.getMessage());
      }
      return written.text();
    }
  }

  private Map<String, String> matches(String type) {
    Map<String, String> matches = new LinkedHashMap<>();
    for (Pair pair : draft.pairs(Keys.DISCOVERY_MATCHES).map(Pairs::pairs).orElse(List.of())) {
      if (pair.name().isEmpty() || pair.name().indexOf('=') >= 0) {
        values.refuse(
            Keys.DISCOVERY_MATCHES,
            pair.value().origin(),
            MessageText.quoted(pair.name()) + " is not a valid name; write it without \"=\"");
      }
      boolean isPath = type.equals(FILE) && pair.name().equals(PATH);
      matches.put(pair.name(), isPath ? file(pair.value()) : pair.value().text());
    }
    return matches;
  }
}
