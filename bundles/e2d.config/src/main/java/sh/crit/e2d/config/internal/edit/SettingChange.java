package sh.crit.e2d.config.internal.edit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.Spelling;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.TypedText;
import sh.crit.e2d.config.internal.schema.ValueShape;

/**
 * A change that sets or removes a configuration key, or one entry of a map-valued key.
 *
 * @param entry the name of the map entry; empty for the whole key
 * @param text the value as the user typed it; empty to remove the key or entry
 */
public record SettingChange(Key<?> key, String entry, Optional<String> text) {
  /** Matches a list or a mapping in brackets, but not an IPv6 address in brackets. */
  private static final Pattern BRACKETS =
      Pattern.compile(
          "(?s)\\[(?![\\p{XDigit}:.]*:[\\p{XDigit}.]*:[\\p{XDigit}:.]*])(.*)]|\\{(.*)}");

  /**
   * Parses the arguments of {@code config set} or {@code config unset}.
   *
   * @param pairs alternating keys and values
   * @throws E2dException BAD_USAGE with a one-line message if the arguments are invalid
   */
  public static List<SettingChange> parse(List<String> pairs, List<String> removed)
      throws E2dException {
    List<SettingChange> all = new ArrayList<>();
    for (String name : removed) {
      all.add(of(name, Optional.empty()));
    }
    for (int i = 0; i < pairs.size(); i += 2) {
      if (i + 1 == pairs.size()) {
        // The message does not repeat the argument, because it may be part of a secret.
        throw wrong(
            "each key needs one value; put a value with spaces in quotes, and write a list as a,b,c");
      }
      all.add(of(pairs.get(i), Optional.of(pairs.get(i + 1))).checked());
    }
    Set<String> names = new HashSet<>();
    for (SettingChange change : all) {
      if (!names.add(change.name())) {
        throw wrong(change.name() + " is given twice; remove one of the two");
      }
    }
    return all;
  }

  /**
   * Returns the change for a key or entry. The key may have its name from any schema version.
   *
   * @throws E2dException BAD_USAGE with a suggestion if the key is unknown
   */
  public static SettingChange of(String name, Optional<String> text) throws E2dException {
    for (Key<?> key : Keys.all()) {
      if (key.names().map(Spelling::plain).anyMatch(Spelling.plain(name)::equals)) {
        return new SettingChange(key, "", text);
      }
      String prefix = key + ".";
      if (key.shape().hasEntries() && name.startsWith(prefix) && !name.equals(prefix)) {
        return new SettingChange(key, name.substring(prefix.length()), text);
      }
    }
    throw wrong(MessageText.quoted(name.split("=", 2)[0]) + " is not a known key; " + advice(name));
  }

  private static String advice(String name) {
    List<String> names = Keys.all().stream().map(Key::fullName).toList();
    List<String> below = names.stream().filter(each -> each.startsWith(name + ".")).toList();
    if (name.contains("=")) {
      return "write a space between a key and its value";
    } else if (!below.isEmpty()) {
      return "its keys are " + String.join(", ", below);
    }
    return Spelling.nearest(name, names)
        .or(() -> names.stream().filter(each -> each.endsWith("." + name)).findFirst())
        .map(near -> "did you mean " + near + "?")
        .orElse("e2d config show lists all keys");
  }

  private SettingChange checked() throws E2dException {
    String typed = text.orElseThrow();
    if (typed.indexOf(0) >= 0 || entry.chars().anyMatch(Character::isISOControl)) {
      throw wrong(key + ": has a control character; remove it");
    } else if (entry.isEmpty()
        && (typed.isBlank() || (key.shape() == ValueShape.LIST && items().isEmpty()))) {
      throw wrong(key + ": the value is empty; write one, or use e2d config unset " + key);
    } else if (entry.isEmpty() && key.shape().hasEntries() && !inner().matches("(?s)[^=,]+=.*")) {
      throw wrong(
          key + " has named values; write name=value,name=value, or set one as " + key + ".NAME");
    }
    return this;
  }

  static E2dException wrong(String message) {
    return new E2dException(ErrorCode.BAD_USAGE, "config.change", "arguments", message);
  }

  /** The keys that these changes set or remove. */
  public static List<Key<?>> keys(List<SettingChange> changes) {
    return changes.stream().<Key<?>>map(SettingChange::key).toList();
  }

  /** The name by which a command refers to the key or entry. */
  public String name() {
    return entry.isEmpty() ? key.fullName() : key + "." + entry;
  }

  /** Whether both changes affect the same value, in whole or in part. */
  public boolean overlaps(SettingChange other) {
    return key.equals(other.key)
        && (entry.isEmpty() || other.entry.isEmpty() || isEntry(other.entry));
  }

  /** Whether this change's entry has the given name. For etcd flags, any spelling of it matches. */
  public boolean isEntry(String name) {
    return key.equals(Keys.ETCD_FLAGS)
        ? Spelling.plain(name).equals(Spelling.plain(entry))
        : name.equals(entry);
  }

  /** The value that the key or the entry has in a configuration; empty for a missing entry. */
  public Optional<Object> valueIn(Configuration configuration) {
    Object value = configuration.get(key);
    if (!entry.isEmpty() && value instanceof Map<?, ?> entries) {
      return entries.entrySet().stream()
          .filter(each -> isEntry(each.getKey().toString()))
          .<Object>map(Map.Entry::getValue)
          .findFirst();
    }
    return Optional.of(value);
  }

  /** Applies the change to a draft, as if the value had been set at the given origin. */
  public void applyTo(Draft draft, ValueOrigin origin) {
    if (!entry.isEmpty()) {
      List<GivenValue.Pair> pairs =
          new ArrayList<>(draft.pairs(key).map(GivenValue.Pairs::pairs).orElse(List.of()));
      String name =
          pairs.stream().map(GivenValue.Pair::name).filter(this::isEntry).findFirst().orElse(entry);
      pairs.removeIf(pair -> isEntry(pair.name()));
      text.ifPresent(value -> pairs.add(new GivenValue.Pair(name, scalar(value, origin))));
      if (pairs.isEmpty()) {
        draft.remove(key);
      } else {
        ValueOrigin whole = draft.value(key).map(GivenValue::origin).orElse(origin);
        draft.set(key, new GivenValue.Pairs(pairs, whole));
      }
    } else if (text.isEmpty()) {
      draft.remove(key);
    } else if (key.shape() == ValueShape.LIST) {
      draft.set(
          key, new GivenValue.Items(items().stream().map(i -> scalar(i, origin)).toList(), origin));
    } else {
      draft.set(key, key.shape().hasEntries() ? pairs(origin) : scalar(text.get(), origin));
    }
  }

  private List<String> items() {
    return TypedText.values(inner());
  }

  /**
   * Parses the text as {@code name=value} pairs. A comma that is not followed by {@code name=} is
   * part of the value, as in etcd's {@code cipher-suites}.
   */
  private GivenValue pairs(ValueOrigin origin) {
    Map<String, GivenValue.Pair> pairs = new LinkedHashMap<>();
    for (String part : inner().split(",\\s*(?=[^=,]+=)", -1)) {
      String[] halves = part.split("=", 2);
      String name = TypedText.value(halves[0]);
      pairs.put(name, new GivenValue.Pair(name, scalar(halves[halves.length - 1], origin)));
    }
    return new GivenValue.Pairs(List.copyOf(pairs.values()), origin);
  }

  /**
   * Returns the text without enclosing brackets, which the Gogo shell adds to its lists and maps.
   */
  private String inner() {
    Matcher around = BRACKETS.matcher(text.orElseThrow().strip());
    return around.matches() ? around.replaceFirst("$1$2") : text.orElseThrow();
  }

  private GivenValue.Scalar scalar(String value, ValueOrigin origin) {
    boolean exact = key.shape() == ValueShape.SECRET || key.shape() == ValueShape.SETTINGS;
    return new GivenValue.Scalar(exact ? value : TypedText.value(value), origin);
  }

  /** Omits the value, which may be secret. */
  @Override
  public String toString() {
    return name();
  }
}
