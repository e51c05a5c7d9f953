package sh.crit.e2d.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;

/**
 * Decides which commands go into the audit log, and with which arguments. A command is recorded
 * unless it is known to only read, and a plugin's argument is hidden unless it is known to be
 * harmless.
 */
public final class AuditRules {
  /** Stands for a value that is left out. */
  public static final String HIDDEN = "«hidden»";

  /** The commands that change nothing, and print neither secrets nor the values of etcd keys. */
  private static final Set<String> READING =
      Set.of(
          "audit",
          "certs",
          "certs list",
          "complete",
          "completion",
          "config get",
          "config show",
          "config validate",
          "deletions",
          "discover",
          "doctor",
          "explain",
          "health",
          "help",
          "log",
          "log get",
          "members",
          "plan",
          "plugins",
          "preflight",
          "snapshot list",
          "snapshot status",
          "snapshot uses",
          "status",
          "usage",
          "version",
          "wait");

  /** The commands that only read, and print values only with {@code --values}. */
  private static final Set<String> COMPARING = Set.of("history", "diff");

  private static final Set<String> OMITTED =
      Set.of("--config", "--output", "--timeout", "--confirm");
  private static final Set<String> HARMLESS = Set.of("N", "SECONDS", "FILE", "DIR");
  private static final Pattern SECRET_NAME =
      Pattern.compile("(?i)pass|secret|token|credential|key");
  private static final Pattern PLAN = Pattern.compile("\\p{XDigit}{8}");

  private AuditRules() {}

  /** Whether a call is recorded. A plugin cannot declare the name of a command that is exempt. */
  public static boolean isAudited(Call call) {
    return COMPARING.contains(call.name()) ? call.has("--values") : !READING.contains(call.name());
  }

  /** Returns the ID of the plan that a call confirms; empty if there is none. */
  public static String plan(Call call) {
    String typed = call.value("--confirm");
    return typed.isEmpty() || PLAN.matcher(typed).matches() ? typed : HIDDEN;
  }

  /**
   * Returns the arguments and flags of a call, without secrets.
   *
   * @param config runs {@code config get}, which knows the secret settings
   */
  public static List<String> arguments(CommandCatalog catalog, Call call, Command config) {
    Declaration command = catalog.find(call.name()).orElseThrow();
    List<String> words = new ArrayList<>();
    List<String> given = call.arguments();
    for (int i = 0; i < given.size(); i++) {
      words.add(
          switch (call.name()) {
            case "config set" ->
                i % 2 == 0
                    ? key(given.get(i), config)
                    : setting(given.get(i - 1), given.get(i), config);
            case "config unset" -> key(given.get(i), config);
            default -> value(command, command.argument(i), given.get(i));
          });
    }
    for (Flag flag : catalog.flags(command)) {
      String name = flag.longName();
      if (call.has(name) && !OMITTED.contains(name)) {
        words.add(name);
        if (!flag.value().isEmpty()) {
          words.add(ofFlag(command, flag, call.value(name), config));
        }
      }
    }
    return words;
  }

  private static String ofFlag(Declaration command, Flag flag, String value, Command config) {
    if (command.name().equals("config set")) {
      return String.join(
          ",", Stream.of(value.split(",", -1)).map(key -> key(key.strip(), config)).toList());
    }
    // Even the value of --key FILE is hidden, because a user may have passed the key itself.
    boolean secret = SECRET_NAME.matcher(flag.longName()).find() && !flag.value().contains("|");
    return secret ? HIDDEN : value(command, flag.value(), value);
  }

  private static String value(Declaration command, String placeholder, String value) {
    boolean harmless =
        command.isOwn()
            || HARMLESS.contains(placeholder)
            || Flag.choices(placeholder).contains(value);
    if (!harmless || value.startsWith(Call.CONTENT)) {
      return HIDDEN;
    }
    return placeholder.equals("URL") ? withoutUser(value) : value;
  }

  /** Hides an unknown key, because it may be a part of a secret that was typed without quotes. */
  private static String key(String key, Command config) {
    return !key.contains("=") && isSecret(key, config).isPresent() ? key : HIDDEN;
  }

  /**
   * Hides the value of a secret setting. The names in the key and in the value count too, because
   * {@code etcd.flags} and {@code discovery.matches} have entries that nobody declares.
   */
  private static String setting(String key, String value, Command config) {
    boolean suspect = SECRET_NAME.matcher(key + " " + value).find() && !value.matches("true|false");
    return suspect || isSecret(key, config).orElse(true) ? HIDDEN : withoutUser(value);
  }

  /** Hides credentials before a host, which the log itself finds only after a URL's scheme. */
  private static String withoutUser(String value) {
    return value.contains("@") && !value.contains("://") ? HIDDEN : value;
  }

  /** Returns whether {@code config get} masks the value of a key; empty if the key is unknown. */
  public static Optional<Boolean> isSecret(String key, Command config) {
    try {
      return config.run(new Call("config get", List.of(key), Map.of())).value()
                  instanceof Record row
              && ViewJson.fields(row).get("secret") instanceof Boolean secret
          ? Optional.of(secret)
          : Optional.empty();
    } catch (E2dException | RuntimeException e) {
      return Optional.empty();
    }
  }
}
