package sh.crit.e2d.config.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.model.TypedText;
import sh.crit.e2d.config.internal.schema.ValueShape;

/**
 * Reads the {@code E2D_…} environment variables for the keys that the configuration file does not
 * set. An empty variable is treated as unset, because service files list all variables and leave
 * most empty.
 */
public final class EnvironmentReader {
  private static final String PREFIX = "E2D_";

  /**
   * The variable in which old releases set the discovery type. A colon and the value of {@code
   * discovery.matches} may follow the type.
   */
  private static final String PEER_DISCOVERY = "E2D_PEER_DISCOVERY";

  /**
   * The variables that are read elsewhere: by providers (credentials), by the launcher (the log
   * level), and by scripts and service files.
   */
  private static final Set<String> ELSEWHERE =
      Set.of(
          "E2D_AWS_ACCESS_KEY",
          "E2D_AWS_SECRET_KEY",
          "E2D_DO_ACCESS_TOKEN",
          "E2D_DO_SPACES_KEY",
          "E2D_DO_SPACES_SECRET",
          "E2D_CONFIG_ARGS",
          "E2D_ETCD_DIR",
          "E2D_ETCD_MIRROR",
          "E2D_LATEST_ETCD_DIR",
          "E2D_NEWER_ETCD_DIR",
          "E2D_HOME",
          "E2D_JAVA",
          "E2D_JAVA_OPTS",
          "E2D_LOG_LEVEL");

  /**
   * The etcd flags that users commonly try to set with {@code ETCD_} variables. Such a variable has
   * no effect, and causes a warning. Other {@code ETCD_} variables cause none, because they belong
   * to containers.
   */
  private static final Set<String> FLAGS =
      Set.of(
          "quota-backend-bytes",
          "auto-compaction-mode",
          "auto-compaction-retention",
          "snapshot-count",
          "heartbeat-interval",
          "election-timeout",
          "max-request-bytes");

  private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$", Pattern.DOTALL);

  private final Map<String, String> environment;
  private final Draft draft;
  private final Problems problems;

  public EnvironmentReader(Map<String, String> environment, Draft draft, Problems problems) {
    this.environment = environment;
    this.draft = draft;
    this.problems = problems;
  }

  /**
   * Adds every variable to the draft. Must be called after the file was read, because the file
   * takes precedence.
   */
  public void read() {
    for (Key<?> key : Keys.all()) {
      List<String> set = key.variables().stream().filter(name -> !text(name).isEmpty()).toList();
      for (String variable : set) {
        if (variable.equals(set.get(0))) {
          offer(variable, key, text(variable));
        } else if (!text(variable).equals(text(set.get(0)))) {
          problems.warn(at(variable), "is ignored because " + set.get(0) + " is set; remove one");
        }
      }
    }
    warnOfUnknown();
  }

  private String text(String variable) {
    return TypedText.value(environment.getOrDefault(variable, ""));
  }

  private void offer(String variable, Key<?> key, String text) {
    if (draft.has(key)) {
      return;
    }
    if (variable.equals(PEER_DISCOVERY)) {
      offerDiscovery(text);
      return;
    }
    switch (key.shape()) {
      case LIST ->
          draft.offer(
              key,
              GivenValue.Items.of(
                  List.of(new GivenValue.Scalar(text, at(variable))), at(variable)));
      case PAIRS, OPTIONS, SETTINGS ->
          pairs(variable, text, key.shape() != ValueShape.PAIRS)
              .ifPresent(pairs -> draft.offer(key, pairs));
      case SECRET ->
          draft.offer(key, new GivenValue.Scalar(secret(environment.get(variable)), at(variable)));
      case TEXT, LITERAL, NUMBER, FLAG ->
          draft.offer(key, new GivenValue.Scalar(text, at(variable)));
    }
  }

  /**
   * Removes the quotes around a secret, because Docker passes on the quotes in an env file. All
   * other characters are part of the secret.
   */
  private static String secret(String text) {
    return QUOTED.matcher(text).replaceFirst("$2");
  }

  /**
   * Reads the discovery type, including the form {@code ec2-tags:Name=a,Role=b} of old releases.
   */
  private void offerDiscovery(String text) {
    int colon = text.indexOf(':');
    String method = colon < 0 ? text : text.substring(0, colon);
    draft.offer(Keys.DISCOVERY_TYPE, new GivenValue.Scalar(method, at(PEER_DISCOVERY)));
    if (colon >= 0 && !draft.has(Keys.DISCOVERY_MATCHES)) {
      List<GivenValue.Pair> pairs = new ArrayList<>();
      for (GivenValue.Scalar item : items(PEER_DISCOVERY, text.substring(colon + 1))) {
        pairs.add(GivenValue.Pair.of(item));
      }
      draft.offer(Keys.DISCOVERY_MATCHES, new GivenValue.Pairs(pairs, at(PEER_DISCOVERY)));
    }
  }

  /**
   * @param lists whether a value may be a comma-separated list, as for {@code cipher-suites}
   */
  private Optional<GivenValue> pairs(String variable, String text, boolean lists) {
    List<GivenValue.Pair> pairs = new ArrayList<>();
    // Flags may also be separated by spaces, as on a command line.
    for (GivenValue.Scalar item : items(variable, text.replaceAll("\\s+(?=--)", ","))) {
      boolean named = item.text().indexOf('=') >= 1;
      if (!named && (!lists || pairs.isEmpty())) {
        problems.error(
            at(variable), "lacks a name or \"=\" in one of its parts; write name=value,name=value");
        return Optional.empty();
      }
      if (named) {
        pairs.add(GivenValue.Pair.of(item));
      } else {
        appendToLast(pairs, item);
      }
    }
    return Optional.of(new GivenValue.Pairs(pairs, at(variable)));
  }

  /** Adds another item to the list that is the value of the last pair. */
  private static void appendToLast(List<GivenValue.Pair> pairs, GivenValue.Scalar item) {
    GivenValue.Pair last = pairs.remove(pairs.size() - 1);
    String list = last.value().text() + "," + item.text();
    pairs.add(new GivenValue.Pair(last.name(), new GivenValue.Scalar(list, item.origin())));
  }

  private static List<GivenValue.Scalar> items(String variable, String text) {
    List<GivenValue.Scalar> items = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      if (!part.isBlank()) {
        items.add(new GivenValue.Scalar(part.strip(), at(variable)));
      }
    }
    return items;
  }

  /**
   * Warns of unknown variables. Never shows their values, because they may be credentials under a
   * misspelt name.
   */
  private void warnOfUnknown() {
    TreeSet<String> known = new TreeSet<>(ELSEWHERE);
    Keys.all().stream().map(Key::variables).forEach(known::addAll);
    for (String variable : new TreeSet<>(environment.keySet())) {
      if (variable.toUpperCase(Locale.ROOT).startsWith(PREFIX) && !known.contains(variable)) {
        String near =
            named(variable)
                .or(() -> Spelling.nearest(variable, known))
                .map(name -> "did you mean " + name + "?")
                .orElse("remove it");
        problems.warn(at(variable), "is not a known variable and has no effect; " + near);
      }
      String flag = variable.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^etcd-", "");
      if (variable.startsWith("ETCD_") && FLAGS.contains(flag)) {
        problems.warn(
            at(variable),
            "has no effect: etcd gets no variables; set "
                + flag
                + " in "
                + problems.nameOf(Keys.ETCD_FLAGS));
      }
    }
  }

  /** If the variable is named after a configuration key, returns that key's actual variable. */
  private static Optional<String> named(String variable) {
    String key = Spelling.plain(variable.substring(PREFIX.length()));
    return Keys.all().stream()
        .filter(each -> each.names().anyMatch(name -> Spelling.plain(name).equals(key)))
        .map(each -> each.variables().get(0))
        .findFirst();
  }

  private static ValueOrigin at(String variable) {
    return new ValueOrigin("environment", 0, variable);
  }
}
