package sh.crit.e2d.config;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.ValueTypes.BackupInterval;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.ValueTypes.WebAddresses;
import sh.crit.e2d.config.internal.values.GoDuration;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * The value of a configuration key as {@code e2d config show} prints it.
 *
 * @param key the key's name in the source's schema version, with nested keys joined by dots
 * @param value its value as written in a file; empty if it is not set
 * @param origin where it was set: file and line, {@code environment} with the variable, or {@code
 *     default}
 */
public record Setting(String key, String value, String origin) {
  /** The placeholder for a secret. */
  public static final String NOT_SHOWN = "(not shown)";

  /** Returns all settings in the order of the documentation, with secret values masked. */
  public static List<Setting> of(LoadResult.Loaded loaded) {
    return Keys.all().stream().map(key -> of(loaded, key)).toList();
  }

  /** Returns the setting of one key, with its value masked if it is secret. */
  public static Setting of(LoadResult.Loaded loaded, Key<?> key) {
    String text = text(loaded.configuration().get(key));
    return new Setting(
        loaded.version().nameOf(key),
        !key.hidden() || text.equals(key.fallback()) ? TextLayout.clean(text) : NOT_SHOWN,
        origin(loaded.origins().get(key)));
  }

  /** Formats a value as it would be written in a configuration file. */
  public static String text(Object value) {
    return switch (value) {
      case Optional<?> maybe -> maybe.map(Setting::text).orElse("");
      case Duration duration -> duration.isZero() ? "0" : GoDuration.format(duration);
      case Listener listener -> new HostPort(listener.bindHost(), listener.port()).toString();
      case WebAddresses web ->
          web.configured().or(web::loopback).map(HostPort::toString).orElse("off");
      case BackupInterval interval -> interval.auto() ? "auto" : text(interval.period());
      case Enum<?> word -> word.name().toLowerCase(Locale.ROOT);
      case List<?> list -> list.stream().map(Setting::text).collect(Collectors.joining(", "));
      case Map<?, ?> map ->
          map.entrySet().stream().map(Object::toString).collect(Collectors.joining(", "));
      default -> value.toString();
    };
  }

  /** Describes where a value was set. The argument is null for a default value. */
  public static String origin(ValueOrigin given) {
    if (given == null) {
      return "default";
    } else if (List.of(ValueOrigin.CONFIG_ADMIN, ValueOrigin.REMEMBERED).contains(given.source())) {
      return given.source();
    }
    return given.line() > 0
        ? given.source() + ":" + given.line()
        : given.source() + " " + given.key();
  }
}
