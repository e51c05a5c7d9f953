package sh.crit.e2d.config.internal.osgi;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;

/**
 * Converts a configuration to a map from paths to strings, which does not depend on the classes of
 * this bundle. A value may be a record, an optional, a list, a map, or a type that {@link #parse}
 * supports.
 */
final class FlattenedConfiguration {
  /**
   * Maps path prefixes to the names under which they are stored, because released versions of this
   * bundle read and write those names. The first match is used. A new key needs no entry.
   */
  private static final List<Map.Entry<String, String>> RENAMED =
      List.of(
          Map.entry("/cluster/size", "/requiredClusterSize"),
          Map.entry("/cluster/token", "/clusterToken"),
          Map.entry("/cluster/recovery", "/recovery"),
          Map.entry("/cluster/", "/timing/"),
          Map.entry("/listen/web/configured", "/webAddress"),
          Map.entry("/listen/web/loopback", "/page/loopback"),
          Map.entry("/listen/page", "/page/secure"),
          Map.entry("/listen/", "/network/"),
          Map.entry("/tls/certLife", "/certificates/life"),
          Map.entry("/tls/allowPlaintext", "/certificates/plaintext"),
          Map.entry("/tls/", "/certificates/"),
          Map.entry("/etcd/binary", "/etcdBinary"),
          Map.entry("/etcd/flags", "/etcdFlags"),
          Map.entry("/etcd/defragment", "/defragmenting"),
          Map.entry("/etcd/user", "/etcdUser/name"),
          Map.entry("/etcd/password", "/etcdUser/password"),
          Map.entry("/snapshot/interval/period", "/snapshot/interval"),
          Map.entry("/follow", "/snapshot/follow"),
          Map.entry("/plugins/signers", "/pluginSigners"));

  private static final String UNDECIDED = "/undecided";

  private final Map<String, Object> texts;

  private FlattenedConfiguration(Map<String, Object> texts) {
    this.texts = texts;
  }

  static Map<String, Object> of(Configuration from) {
    FlattenedConfiguration flat = new FlattenedConfiguration(new LinkedHashMap<>());
    Keys.all().forEach(key -> flat.write(path(key), from.get(key)));
    from.undecided().forEach(key -> flat.texts.put(UNDECIDED + path(key), "true"));
    return flat.texts;
  }

  /**
   * Rebuilds a configuration from its flattened form.
   *
   * @param defaults provides the value if another version of this bundle wrote the map, and a key
   *     is missing or an enum value is unknown
   */
  static Configuration read(Map<String, Object> texts, Configuration defaults) {
    FlattenedConfiguration flat = new FlattenedConfiguration(texts);
    return Configuration.of(
        key -> flat.read(path(key), typeOf(key), defaults.get(key)),
        Keys.all().stream()
            .filter(key -> texts.containsKey(UNDECIDED + path(key)))
            .collect(Collectors.toSet()));
  }

  /** Returns the type of a key's value, read from the declaration of its constant in Keys. */
  private static Type typeOf(Key<?> key) {
    try {
      for (Field constant : Keys.class.getFields()) {
        if (key.equals(constant.get(null))) {
          return ((ParameterizedType) constant.getGenericType()).getActualTypeArguments()[0];
        }
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the keys cannot be read", e);
    }
    throw new IllegalStateException(key + " is not a public constant");
  }

  private static String path(Key<?> key) {
    return "/" + key.fullName().replace('.', '/');
  }

  private static String stored(String path) {
    for (Map.Entry<String, String> renamed : RENAMED) {
      if (path.startsWith(renamed.getKey())) {
        return renamed.getValue() + path.substring(renamed.getKey().length());
      }
    }
    return path;
  }

  private void write(String path, Object value) {
    switch (value) {
      case Record one -> {
        for (RecordComponent each : one.getClass().getRecordComponents()) {
          write(path + "/" + each.getName(), component(each, one));
        }
      }
      case Optional<?> maybe -> write(path, maybe.isPresent() ? List.of(maybe.get()) : List.of());
      case Map<?, ?> map -> {
        List<Object> both = new ArrayList<>();
        map.forEach((key, named) -> Collections.addAll(both, key, named));
        write(path, both);
      }
      case List<?> list -> {
        texts.put(stored(path), Integer.toString(list.size()));
        for (int i = 0; i < list.size(); i++) {
          write(path + "/" + i, list.get(i));
        }
      }
      default ->
          texts.put(stored(path), value instanceof Enum<?> word ? word.name() : value.toString());
    }
  }

  private Object read(String path, Type type, Object fallback) {
    if (type instanceof Class<?> plain && plain.isRecord()) {
      return record(path, plain, fallback);
    }
    Object text = texts.get(stored(path));
    if (text == null) {
      return fallback;
    }
    return type instanceof ParameterizedType several
        ? several(path, several, Integer.parseInt(text.toString()))
        : parse((Class<?>) type, text.toString(), fallback);
  }

  private Object record(String path, Class<?> type, Object fallback) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      RecordComponent each = components[i];
      types[i] = each.getType();
      values[i] =
          read(
              path + "/" + each.getName(),
              each.getGenericType(),
              fallback == null ? null : component(each, fallback));
    }
    try {
      return type.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(type + " cannot be created", e);
    }
  }

  private Object several(String path, ParameterizedType type, int size) {
    Type[] of = type.getActualTypeArguments();
    List<Object> all = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      all.add(read(path + "/" + i, of[i % of.length], null));
    }
    if (type.getRawType() == Optional.class) {
      return all.stream().findFirst();
    }
    if (type.getRawType() == List.class) {
      return all;
    }
    Map<Object, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < size; i += 2) {
      map.put(all.get(i), all.get(i + 1));
    }
    return map;
  }

  private static Object parse(Class<?> type, String text, Object fallback) {
    if (type.isEnum()) {
      return Stream.of(type.getEnumConstants())
          .filter(each -> ((Enum<?>) each).name().equals(text))
          .findFirst()
          .map(Object.class::cast)
          .orElse(fallback);
    }
    return Map.<Class<?>, Function<String, Object>>of(
            String.class, each -> each,
            int.class, Integer::valueOf,
            Integer.class, Integer::valueOf,
            Long.class, Long::valueOf,
            Boolean.class, Boolean::valueOf,
            boolean.class, Boolean::valueOf,
            Duration.class, Duration::parse,
            Path.class, Path::of,
            URI.class, URI::create)
        .get(type)
        .apply(text);
  }

  private static Object component(RecordComponent component, Object of) {
    try {
      return component.getAccessor().invoke(of);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(component + " cannot be read", e);
    }
  }
}
