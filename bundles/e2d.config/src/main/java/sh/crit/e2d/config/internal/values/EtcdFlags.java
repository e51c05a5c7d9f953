package sh.crit.e2d.config.internal.values;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue.Pair;
import sh.crit.e2d.config.internal.model.GivenValue.Pairs;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/**
 * Reads the additional etcd flags from the configuration. Only etcd knows which flags exist, so
 * their names are checked later with the etcd binary, before etcd is started.
 */
public final class EtcdFlags {
  /** The flags with which etcd opens additional ports. */
  public static final List<String> LISTENING =
      List.of("listen-metrics-urls", "listen-client-http-urls");

  private static final String OWN = "is set by e2d itself; remove it";
  private static final String BOOTSTRAP =
      "is set by e2d, which bootstraps and joins clusters; remove it";
  private static final String APART = "would prevent e2d from controlling etcd; remove it";

  private static final String RETENTION = "auto-compaction-retention";
  private static final String HEARTBEAT = "heartbeat-interval";
  private static final String ELECTION = "election-timeout";

  private static final Map<String, String> REFUSED = refused();

  /** The etcd flags that users must not set, each with the e2d keys to set instead. */
  private static final Map<String, List<Key<?>>> REPLACED =
      Map.ofEntries(
          Map.entry("name", List.of(Keys.NAME)),
          Map.entry("data-dir", List.of(Keys.DATA_DIR)),
          Map.entry("listen-client-urls", List.of(Keys.LISTEN_CLIENT)),
          Map.entry("advertise-client-urls", List.of(Keys.LISTEN_CLIENT, Keys.HOST)),
          Map.entry("listen-peer-urls", List.of(Keys.LISTEN_PEER)),
          Map.entry("cert-file", List.of(Keys.SERVER_CERT)),
          Map.entry("key-file", List.of(Keys.SERVER_KEY)),
          Map.entry("peer-cert-file", List.of(Keys.PEER_CERT)),
          Map.entry("peer-key-file", List.of(Keys.PEER_KEY)),
          Map.entry("trusted-ca-file", List.of(Keys.CA_CERT)),
          Map.entry("client-cert-auth", List.of(Keys.CA_CERT)),
          Map.entry("peer-trusted-ca-file", List.of(Keys.CA_CERT, Keys.PEER_CA_CERT)),
          Map.entry("peer-client-cert-auth", List.of(Keys.CA_CERT)));

  private final Draft draft;
  private final ValueParser values;
  private final Problems problems;

  private EtcdFlags(ValueParser values) {
    this.draft = values.draft();
    this.values = values;
    this.problems = values.problems();
  }

  private static Map<String, String> refused() {
    Map<String, String> refused = new HashMap<>();
    List.of("logger", "log-outputs", "strict-reconfig-check", "pre-vote", "unsafe-no-fsync")
        .forEach(flag -> refused.put(flag, OWN));
    List.of("force-new-cluster", "discovery", "discovery-srv", "proxy", "initial-cluster")
        .forEach(flag -> refused.put(flag, BOOTSTRAP));
    List.of("initial-cluster-state", "initial-cluster-token", "initial-advertise-peer-urls")
        .forEach(flag -> refused.put(flag, BOOTSTRAP));
    List.of("config-file", "wal-dir", "auto-tls", "peer-auto-tls", "version", "help")
        .forEach(flag -> refused.put(flag, APART));
    return Map.copyOf(refused);
  }

  /** Reads the flags in their configured order, with leading hyphens removed from the names. */
  public static Map<String, String> read(ValueParser values, Key<?> key) {
    return Collections.unmodifiableMap(new EtcdFlags(values).flags(key));
  }

  private Map<String, String> flags(Key<?> key) {
    Map<String, String> flags = new LinkedHashMap<>();
    for (Pair written : draft.pairs(key).map(Pairs::pairs).orElse(List.of())) {
      Pair pair = new Pair(name(written.name()), written.value());
      if (flags.containsKey(pair.name())) {
        problems.warn(
            pair.value().origin(),
            "is already set in another spelling, and the last value wins; remove one of the two");
      }
      String problem = problem(pair);
      if (problem.isEmpty()) {
        flags.put(pair.name(), FlagValue.of(pair.name(), pair.value().text()));

      } else {
        values.refuse(key, pair.value().origin(), problem);
      }
    }
    fitElection(flags);
    boolean byRevision = "revision".equals(flags.get("auto-compaction-mode"));
    if (byRevision && !flags.getOrDefault(RETENTION, "").matches("[1-9]\\d*")) {
      problems.warn(
          draft.pairs(key).get().origin(),
          "auto-compaction-mode revision compacts nothing without "
              + RETENTION
              + ", the number of revisions to keep; write one, for example 10000");
    }
    return flags;
  }

  /**
   * Adjusts the heartbeat interval or the election timeout if only the other one is set, because
   * etcd requires at least five heartbeats per timeout. If the default (100 ms or 1000 ms) would
   * give fewer, it is replaced by a value that gives ten.
   */
  private static void fitElection(Map<String, String> flags) {
    int heartbeat = number(flags.get(HEARTBEAT));
    int election = number(flags.get(ELECTION));
    if (heartbeat > 200 && heartbeat <= 5_000 && !flags.containsKey(ELECTION)) {
      flags.put(ELECTION, Integer.toString(10 * heartbeat));
    } else if (election >= 10 && election < 500 && !flags.containsKey(HEARTBEAT)) {
      flags.put(HEARTBEAT, Integer.toString(election / 10));
    }
  }

  /** The addresses in one of the {@link #LISTENING} flags. */
  public static Stream<Listener> listeners(Map<String, String> flags, String flag) {
    return Stream.of(flags.getOrDefault(flag, "").split(","))
        .flatMap(url -> listener(url.strip()).stream());
  }

  /**
   * Returns the listener for a URL. Empty for a Unix socket, for port 0 (any free port), and for an
   * invalid URL, which etcd reports itself.
   */
  private static Optional<Listener> listener(String url) {
    if (!url.matches("https?://.*:\\d+")) {
      return Optional.empty();
    }
    try {
      Address at = Address.ofPeer(url, 0);
      String host = at.host().isEmpty() ? Address.ANY : at.host();
      String bound = host.equals("localhost") ? "127.0.0.1" : host;
      return Optional.of(new Listener(bound, new HostPort(bound, at.port()), false));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the heartbeat interval and election timeout that etcd uses with these flags. */
  public static Timers timers(Map<String, String> flags) {
    int heartbeat = number(flags.get(HEARTBEAT));
    int election = number(flags.get(ELECTION));
    return new Timers(
        heartbeat > 0 ? heartbeat : Timers.DEFAULT.heartbeatMillis(),
        election > 0 ? election : Timers.DEFAULT.electionMillis());
  }

  private static int number(String text) {
    return text != null && text.matches("\\d{1,6}") ? Integer.parseInt(text) : 0;
  }

  /** Normalizes a flag name, which may also be written as {@code --a-b} or {@code ETCD_A_B}. */
  private static String name(String written) {
    return written
        .toLowerCase(Locale.ROOT)
        .replace('_', '-')
        .replaceFirst("^-+", "")
        .replaceFirst("^etcd-", "");
  }

  /** Returns why the flag is rejected, or an empty string if it is accepted. */
  private String problem(Pair flag) {
    String name = flag.name();
    if (!name.matches("[a-z][a-z0-9-]*")) {
      return "is not an etcd flag; write its name, for example quota-backend-bytes";
    }
    if (flag.value().text().isEmpty()) {
      return "has no value; write one, for example true to enable the flag";
    }
    if (!MessageText.printable(flag.value().text()).equals(flag.value().text())) {
      return "has a value that is too long, or of several lines; write up to 120 characters";
    }
    if (REPLACED.containsKey(name)) {
      return "is set by another key; remove it and set "
          + REPLACED.get(name).stream().map(problems::nameOf).collect(Collectors.joining(" or "));
    }
    if (name.equals("quota-backend-bytes") && flag.value().text().matches("[1-9]\\d{0,4}")) {
      return "is a number of bytes, and is far too small; write a size, for example 8GB";
    }
    return REFUSED.getOrDefault(name, "");
  }
}
