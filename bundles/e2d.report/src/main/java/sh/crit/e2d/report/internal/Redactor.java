package sh.crit.e2d.report.internal;

import static sh.crit.e2d.internal.keyspace.KeyNames.HIDDEN;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.node.EffectiveConfiguration.Disclosure;

/**
 * Redacts a message of e2d or etcd, so that its fixed wording remains but secrets and user data do
 * not. Most rules match by pattern, because a message may come from another node, an earlier
 * version or a previous configuration, whose secrets this node does not know.
 */
final class Redactor {
  private static final int MAX = 4000;

  /** The prefixes of Go panic messages that contain no user data. */
  private static final String KNOWN_PANIC =
      "runtime error: [a-z ]+|assertion failed|invalid page type|page \\d+ already freed"
          + "|freepages: failed to get all reachable pages|tocommit\\(\\d+\\) is out of range";

  /**
   * These rules hide the rest of a message from the point where quoted or external text begins,
   * because nothing marks where that text ends.
   */
  private static final List<Rule> FOREIGN_WORDS =
      List.of(
          Rule.of(
              "(?:(?<![\\w»)])'(?!s )|(?<![^\\s(:\\[])\"(?![\\s]|$)|\\{|\\(hex\\)|-----BEGIN).*",
              HIDDEN),
          Rule.of("(panic: (?:" + KNOWN_PANIC + ")?+).+", "$1" + HIDDEN),
          Rule.of("((?:[a-z]Key|\\bkey|\\bvalue)[:=]).+", "$1" + HIDDEN),
          // Hides the output of the alert command.
          Rule.of("(ended with \\d+: ).*", "$1" + HIDDEN),
          // An error about a line of a file quotes the content of that line.
          Rule.of("((?<![\\w:/.-])(?:[/«]\\S+|standard input):\\d+: ).*", "$1" + HIDDEN));

  private static final Pattern REJECTED =
      Pattern.compile("(?s)(.*?: ).*(; rejected, (?:the previous|and no) configuration[a-z ]*).*");

  private static final List<Rule> URLS =
      List.of(
          // Go's errors put the URL in quotes. Remove them, or the reason that follows would be
          // hidden as quoted text.
          Rule.of(" \"(https?://[^\\s\"]*)\":", " $1:"),
          Rule.of("://\\S*@\\S*", "://" + HIDDEN),
          Rule.of("(://[\\w.:\\[\\]-]*+)[/?#]\\S+?(?=[:;,\"]?(?:\\s|$))", "$1/" + HIDDEN));

  /**
   * Matches strings that are probably secret tokens: 20 or more mixed letters and digits. No word,
   * number or ID that e2d or etcd writes has this form.
   */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?<!\\p{Alnum})(?=\\p{Alpha}*+\\d)(?=\\d*+\\p{Alpha})(?!\\d{8}T)\\p{Alnum}{20,}");

  /** Matches the cluster token in the name of a bootstrap, which has the form TOKEN-UUID-NUMBER. */
  private static final Pattern BOOTSTRAP =
      Pattern.compile("(?<![^\\s\"])[^\\s\"]+(?=-\\p{XDigit}{8}-[\\p{XDigit}-]{27}-\\d)");

  /**
   * Matches text that looks like a path. It may be an etcd key or a part of a backup store's URL,
   * so it is hidden unless it is a known file system path.
   */
  private static final Pattern PATH =
      Pattern.compile("(?<![\\w/»\\]])/(?!/)\\S+?(?=(?::\\d+)?[:;,\")]*+(?:\\s|$))");

  private final KnownSecrets secrets;
  private final Set<String> openPaths = new HashSet<>(Set.of("/proc", "/sys/fs/cgroup", "/health"));

  private record Rule(Pattern pattern, String replacement) {
    static Rule of(String pattern, String replacement) {
      return new Rule(Pattern.compile(pattern, Pattern.DOTALL), replacement);
    }
  }

  Redactor(Disclosure configuration, Map<String, String> environment) {
    secrets = new KnownSecrets(configuration, environment);
    for (Disclosure.Shown setting : configuration.settings()) {
      Stream.of(setting.value(), setting.origin().replaceFirst(":\\d+$", ""))
          .filter(text -> text.startsWith("/"))
          .forEach(openPaths::add);
    }
  }

  String sentence(String text) {
    String rest =
        KeyNames.hide(
            text.length() > MAX
                ? text.substring(0, text.lastIndexOf(' ', MAX) + 1) + HIDDEN
                : text);
    Matcher rejected = REJECTED.matcher(rest);
    if (rest.contains("; rejected, ") && rejected.matches()) {
      return sentence(rejected.group(1) + HIDDEN) + rejected.group(2);
    }
    rest = apply(FOREIGN_WORDS, secrets.hide(apply(URLS, rest)));
    rest = TOKEN.matcher(rest).replaceAll(HIDDEN);
    rest = BOOTSTRAP.matcher(rest).replaceAll(HIDDEN);
    return PATH.matcher(rest).replaceAll(path -> isOpen(path.group()) ? "$0" : HIDDEN);
  }

  /** Returns a copy of the JSON value with each string redacted. */
  JsonElement tree(JsonElement value) {
    if (value instanceof JsonObject object) {
      JsonObject copy = new JsonObject();
      object.asMap().forEach((name, each) -> copy.add(name, tree(each)));
      return copy;
    } else if (value instanceof JsonArray array) {
      JsonArray copy = new JsonArray();
      array.forEach(each -> copy.add(tree(each)));
      return copy;
    }
    return value instanceof JsonPrimitive text && text.isString()
        ? new JsonPrimitive(sentence(text.getAsString()))
        : value;
  }

  private boolean isOpen(String path) {
    return openPaths.stream().anyMatch(open -> path.equals(open) || path.startsWith(open + "/"));
  }

  private static String apply(List<Rule> rules, String text) {
    String rest = text;
    for (Rule rule : rules) {
      rest = rule.pattern().matcher(rest).replaceAll(rule.replacement());
    }
    return rest;
  }
}
