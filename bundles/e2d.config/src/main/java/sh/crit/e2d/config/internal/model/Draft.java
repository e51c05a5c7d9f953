package sh.crit.e2d.config.internal.model;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.ValueOrigin;

/** The raw values from the configuration's sources. The first source that sets a key wins. */
public final class Draft {
  private final Map<Key<?>, GivenValue> given = new HashMap<>();

  /** Adds the value unless an earlier source has set the key. */
  public void offer(Key<?> key, GivenValue value) {
    given.putIfAbsent(key, value);
  }

  /** Replaces the value. */
  public void set(Key<?> key, GivenValue value) {
    given.put(key, value);
  }

  public void remove(Key<?> key) {
    given.remove(key);
  }

  /** All values. */
  public Map<Key<?>, GivenValue> values() {
    return Map.copyOf(given);
  }

  public boolean has(Key<?> key) {
    return given.containsKey(key);
  }

  /** The value of a key, whatever its form. */
  public Optional<GivenValue> value(Key<?> key) {
    return Optional.ofNullable(given.get(key));
  }

  /** The value of a scalar key. */
  public Optional<GivenValue.Scalar> scalar(Key<?> key) {
    return Optional.ofNullable((GivenValue.Scalar) given.get(key));
  }

  /** The value of a list key. */
  public Optional<GivenValue.Items> items(Key<?> key) {
    return Optional.ofNullable((GivenValue.Items) given.get(key));
  }

  /** The value of a key with named values. */
  public Optional<GivenValue.Pairs> pairs(Key<?> key) {
    return Optional.ofNullable((GivenValue.Pairs) given.get(key));
  }

  /** Where each key was set. */
  public Map<Key<?>, ValueOrigin> origins() {
    Map<Key<?>, ValueOrigin> origins = new HashMap<>();
    given.forEach((key, value) -> origins.put(key, value.origin()));
    return origins;
  }
}
