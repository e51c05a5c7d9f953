package sh.crit.e2d.report.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static sh.crit.e2d.internal.keyspace.KeyNames.HIDDEN;

import java.net.URLEncoder;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.internal.node.EffectiveConfiguration.Disclosure;

/**
 * Hides known secrets in any text: the values of environment variables, and the values of secret
 * configuration settings.
 */
final class KnownSecrets {
  private static final Pattern OPEN_VARIABLE =
      Pattern.compile(
          "PATH|HOME|PWD|OLDPWD|SHELL|TERM|LANG|LC_\\w+|TZ|USER|LOGNAME|HOSTNAME|JAVA_HOME|_");
  private static final Pattern SECRET_NAME =
      Pattern.compile("(?i)secret|token|pass|credential|key$");

  /**
   * Values shorter than this, such as "true" and "etcd", are hidden only if the name of their
   * variable or setting indicates a secret.
   */
  private static final int DISTINCT = 8;

  /**
   * Matches the parts of a value that are also hidden on their own, because a message may repeat
   * only one argument of a command, or one segment of a URL.
   */
  private static final Pattern PIECE = Pattern.compile("[\\p{L}\\w+%-]{" + DISTINCT + ",}");

  private static final Pattern ORDINARY_WORD = Pattern.compile("[A-Za-z][a-z]{0,10}");

  /** Sorted longest first, because a secret may contain a shorter one. */
  private final Set<String> secrets =
      new TreeSet<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  KnownSecrets(Disclosure configuration, Map<String, String> environment) {
    List<String> shown = configuration.settings().stream().map(Disclosure.Shown::value).toList();
    configuration.withheld().forEach((name, value) -> add(name, value, shown));
    environment.forEach((name, value) -> {
      if (!OPEN_VARIABLE.matcher(name).matches() && !shown.contains(value)) {
        add(name, value, shown);
      }
    });
  }

  private void add(String name, String value, List<String> shown) {
    if (SECRET_NAME.matcher(name).find() && !value.isBlank()) {
      secrets.add(value.strip());
    }
    Stream<String> pieces =
        PIECE
            .matcher(value)
            .results()
            .map(MatchResult::group)
            .filter(ORDINARY_WORD.asMatchPredicate().negate());
    Stream.concat(Stream.of(value.strip(), URLEncoder.encode(value, UTF_8)), pieces)
        .filter(each ->
            each.length() >= DISTINCT && shown.stream().noneMatch(open -> open.contains(each)))
        .forEach(secrets::add);
  }

  String hide(String text) {
    String rest = text;
    for (String secret : secrets) {
      if (secret.length() >= DISTINCT) {
        rest = rest.replace(secret, HIDDEN);
      } else if (rest.contains(secret)) {
        rest =
            rest.replaceAll(
                "(?<![\\p{Alnum}«])" + Pattern.quote(secret) + "(?!\\p{Alnum})", HIDDEN);
      }
    }
    return rest;
  }
}
