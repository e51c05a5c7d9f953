package sh.crit.e2d.config.internal.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Key.Effect;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueTypes.Format;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.internal.values.Address;
import sh.crit.e2d.config.internal.values.GoDuration;

/**
 * Separates the changes of a configuration that take effect while the node runs from those that
 * need a restart.
 *
 * @param inForce the configuration that the node continues with
 * @param waiting the changes that need a restart, in the order of the documentation
 */
public record LiveUpdate(Configuration inForce, List<Change> waiting) {
  /** Shown for a value that is not set. */
  private static final String NOTHING = "nothing";

  private static final List<Key<Listener>> LISTENERS =
      List.of(Keys.LISTEN_CLIENT, Keys.LISTEN_PEER, Keys.LISTEN_GOSSIP);

  public LiveUpdate {
    waiting = List.copyOf(waiting);
  }

  /**
   * A change that takes effect after a restart.
   *
   * @param key the name of the key in the newest schema version, or the name of a whole section
   * @param from the active value, for messages
   * @param to the value in the file, for messages
   */
  public record Change(String key, String from, String to) {
    private static Change of(Key<?> key, Object from, Object to) {
      return key.hidden()
          ? new Change(key.fullName(), "one", "another")
          : new Change(key.fullName(), shown(from), shown(to));
    }

    private static String shown(Object value) {
      Object plain =
          value instanceof Optional<?> maybe ? maybe.map(Object.class::cast).orElse("") : value;
      String text = String.valueOf(plain);
      return text.isEmpty() ? NOTHING : MessageText.printable(text);
    }
  }

  /**
   * Compares a new configuration with the active one.
   *
   * @param running the configuration at the node's start, with all live changes since
   * @param fresh the current content of the file
   */
  public static LiveUpdate of(Configuration running, Configuration fresh) {
    List<Change> waiting = new ArrayList<>();
    Map<Key<?>, Object> values = new HashMap<>(fresh.values());
    for (Key<?> key : Keys.all()) {
      if (needsRestart(key, running, fresh)) {
        values.put(key, running.get(key));
        if (differs(key, running, fresh)) {
          waiting.add(Change.of(key, compared(key, running), compared(key, fresh)));
        }
      }
    }
    Set<Key<?>> undecided = new HashSet<>(fresh.undecided());
    if (encryptsWithCaKey(fresh) && running.get(Keys.CA_KEY).isEmpty()) {
      Keys.all().stream()
          .filter(key -> key.fullName().startsWith("snapshot.") || key.equals(Keys.FOLLOW))
          .forEach(key -> values.put(key, running.get(key)));
      values.put(Keys.COMPANION_SAVE_FILES, false);
      running.undecided().stream().filter(Keys.SNAPSHOT_ENCRYPTION::equals).forEach(undecided::add);
      waiting.add(new Change("snapshot", "no encryption", "encryption"));
    }
    if (!needsRestart(Keys.HOST, running, fresh)) {
      LISTENERS.forEach(
          key -> values.put(key, withHost(running.get(key), running.host(), fresh.host())));
    }
    return new LiveUpdate(new Configuration(values, undecided), waiting);
  }

  private static boolean encryptsWithCaKey(Configuration of) {
    return of.get(Keys.SNAPSHOT_ENCRYPTION)
        && (of.get(Keys.SNAPSHOT_KEY_FILE).isEmpty() || of.get(Keys.SNAPSHOT_FORMAT) == Format.E2D);
  }

  /**
   * Returns the configuration with a newly detected host address. A listener that is bound to a
   * specific address is left unchanged.
   */
  public static Configuration readdressed(Configuration running, String host) {
    Map<Key<?>, Object> values = new HashMap<>(running.values());
    values.put(Keys.HOST, host);
    for (Key<Listener> key : LISTENERS) {
      Listener old = running.get(key);
      if (Address.isUnspecified(old.bindHost())) {
        String bind = host.contains(":") ? "::" : old.bindHost();
        values.put(key, new Listener(bind, new HostPort(host, old.port()), old.tls()));
      }
    }
    return new Configuration(values, running.undecided());
  }

  /**
   * Whether a change of the key needs a restart. Some keys always need one, and others only if
   * certain other keys change too.
   */
  private static boolean needsRestart(Key<?> key, Configuration running, Configuration fresh) {
    if (key.equals(Keys.HOST)) {
      return LISTENERS.stream().anyMatch(listener -> differs(listener, running, fresh));
    }
    return key.effect() == Effect.RESTART
        || (key.fullName().startsWith("tls.")
            && !sameSchemes(running.certificates(), fresh.certificates()));
  }

  private static boolean differs(Key<?> key, Configuration running, Configuration fresh) {
    return !compared(key, running).equals(compared(key, fresh));
  }

  /** The form in which a value is compared and reported. */
  private static Object compared(Key<?> key, Configuration from) {
    Object value = from.get(key);
    if (value instanceof Listener listener) {
      return address(listener, from.host());
    }
    return value instanceof Duration duration ? GoDuration.format(duration) : value;
  }

  /**
   * Whether both TLS settings result in the same URL schemes. A change between http and https
   * changes the URLs by which other members know this one.
   */
  private static boolean sameSchemes(Certificates running, Certificates fresh) {
    return running.serverCert().isPresent() == fresh.serverCert().isPresent()
        && running.peerCert().isPresent() == fresh.peerCert().isPresent()
        && running.plaintext() == fresh.plaintext();
  }

  /** Replaces a listener's advertised host with {@code to}, but only if it is {@code from}. */
  private static Listener withHost(Listener listener, String from, String to) {
    return listener.advertised().host().equals(from)
        ? new Listener(listener.bindHost(), new HostPort(to, listener.port()), listener.tls())
        : listener;
  }

  /**
   * Formats a listener. Omits the advertised host if it equals {@code host}, whose change is
   * reported separately.
   */
  private static String address(Listener listener, String host) {
    String advertised = listener.advertised().host();
    return new HostPort(listener.bindHost(), listener.port())
        + (advertised.equals(host) ? "" : " as " + advertised);
  }
}
