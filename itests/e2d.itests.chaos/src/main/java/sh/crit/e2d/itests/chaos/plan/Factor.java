package sh.crit.e2d.itests.chaos.plan;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The settings of which a set-up is made. The first value of each is the plain one. */
public enum Factor {
  SIZE("3", "1", "5"),
  SPARES("0", "1"),
  TLS("off", "on"),
  PASSWORDS("off", "on"),
  ETCD("3.5", "3.4", "3.6", "3.7"),
  /** With recorded changes. */
  BACKUPS("off", "on"),
  ENCRYPTION("off", "on"),
  /** Where the backups are. */
  STORE("directory", "s3"),
  /** Whether etcd itself compares the data of its members. */
  CHECKS("off", "on"),
  DATABASE("2MB", "150MB"),
  CLIENTS("busy", "silent"),
  FAMILY("ipv4", "ipv6"),
  /** Whether discovery describes machines, instead of being a static list. */
  PLATFORM("off", "on"),
  ZONES("off", "on"),
  /** What becomes of the data of a terminated machine. */
  VOLUMES("lost", "kept"),
  /** An old cluster has run for longer than the default timeouts before its first fault. */
  AGE("new", "old"),
  /** With any, the members are plain etcds, and so many of their machines have a companion. */
  COMPANIONS("0", "1", "3"),
  /** The maintenance window. */
  WINDOW("none", "open", "closed"),
  /** Whether the companions save a file that changes. */
  FILES("off", "on"),
  /** Whether the companions find their etcd through its environment file. */
  ENVFILE("off", "on"),
  /** Who issues the members' certificates. The nodes do not have a company's CA key. */
  ISSUER("e2d", "company"),
  /** Whether the backups have a key of their own. */
  KEYFILE("off", "on"),
  /** Whether backups also go to a second store, which is a directory. */
  SECONDARY("off", "on");

  /** The size of the database that is never drawn, because it takes minutes to fill. */
  private static final String HUGE = "2000MB";

  @SuppressWarnings("ImmutableEnumChecker") // List.of makes an immutable list.
  private final List<String> drawn;

  private final String prefix = name().toLowerCase(Locale.ROOT) + "=";

  /** The drawn values with their prefix, which a plan asks for millions of times. */
  @SuppressWarnings("ImmutableEnumChecker") // Stream.toList makes an immutable list.
  private final List<String> settings;

  Factor(String... drawn) {
    this.drawn = List.of(drawn);
    this.settings = Stream.of(drawn).map(prefix::concat).toList();
  }

  /** Returns the values that are drawn. */
  public List<String> drawn() {
    return drawn;
  }

  /** Returns a value with the name of the setting, as options and reports have it. */
  public String is(String value) {
    int index = drawn.indexOf(value);
    return index < 0 ? prefix + value : settings.get(index);
  }

  /**
   * Parses settings such as {@code size=5,tls=on}.
   *
   * @throws IllegalArgumentException for an unknown one, with all that there are
   */
  public static Map<Factor, String> parse(String text) {
    Map<Factor, String> values = new EnumMap<>(Factor.class);
    for (String setting : text.split(",", -1)) {
      String value = setting.substring(setting.indexOf('=') + 1);
      Factor factor =
          Stream.of(values())
              .filter(f -> f.is(value).equals(setting) && f.accepted().contains(value))
              .findAny()
              .orElseThrow(() -> new IllegalArgumentException(unknown(setting)));
      values.put(factor, value);
    }
    return values;
  }

  private List<String> accepted() {
    return this == DATABASE ? Stream.concat(drawn.stream(), Stream.of(HUGE)).toList() : drawn;
  }

  private static String unknown(String setting) {
    return "no setting '%s'; there are %s"
        .formatted(
            setting, Stream.of(values()).map(f -> f.is(String.join("|", f.accepted()))).toList());
  }
}
