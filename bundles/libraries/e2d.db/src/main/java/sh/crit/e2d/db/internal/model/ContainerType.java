package sh.crit.e2d.db.internal.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.db.internal.key.Parts;

/** The type of a field that contains other values: an Optional, a collection or a map. */
sealed interface ContainerType extends ValueType {
  /** Returns the type of the contained values. */
  ValueType held();

  /** Whether a type is a map, or a container that holds a map at any depth. */
  static boolean hasMap(ValueType type) {
    return type instanceof OfMap || (type instanceof ContainerType holder && hasMap(holder.held()));
  }

  /** Whether a type is a collection or a map, possibly inside an Optional. */
  static boolean hasMany(ValueType type) {
    return type instanceof OfOptional optional
        ? hasMany(optional.held())
        : type instanceof ContainerType;
  }

  /**
   * The classes of the JDK's unmodifiable collections, including those that {@code copyOf} returns,
   * which a record's constructor may call.
   */
  Set<Class<?>> UNMODIFIABLE =
      Stream.of(
              Collections.unmodifiableList(new ArrayList<>()),
              Collections.unmodifiableSet(new HashSet<>()),
              Collections.unmodifiableMap(new HashMap<>()),
              List.of(),
              List.of(1),
              Set.of(),
              Set.of(1),
              Map.of(),
              Map.of(1, 1))
          .map(Object::getClass)
          .collect(Collectors.toUnmodifiableSet());

  @Override
  default Optional<Struct> objects() {
    return held().objects();
  }

  /** An Optional. An empty one is omitted from the stored row. */
  record OfOptional(ValueType held) implements ContainerType {
    @Override
    public String describe() {
      return held.describe();
    }

    @Override
    public String name() {
      return held.name();
    }

    @Override
    public Object toDocument(Object value) {
      return ((Optional<?>) value).map(held::toDocument).orElse(null);
    }

    @Override
    public Object fromDocument(Object stored) {
      // A list stores an empty Optional as null.
      return Optional.ofNullable(stored).map(held::fromDocument);
    }

    @Override
    public boolean isImmutable(Object value) {
      return ((Optional<?>) value).filter(one -> !held.isImmutable(one)).isEmpty();
    }

    @Override
    public Object complete(Object before, Object after, String place, Set<String> others) {
      return before == null || after == null ? after : held.complete(before, after, place, others);
    }

    @Override
    public Object missing() {
      return Optional.empty();
    }
  }

  /** A List, Set or Collection. Values that are read from etcd are unmodifiable. */
  record OfCollection(ValueType held, boolean set) implements ContainerType {
    @Override
    public String describe() {
      return (set ? "set<" : "list<") + held.describe() + ">";
    }

    @Override
    public Object toDocument(Object value) {
      List<Object> stored = new ArrayList<>();
      for (Object element : (Collection<?>) value) {
        stored.add(held.toDocument(notNull(element)));
      }
      return stored;
    }

    private static Object notNull(Object element) {
      if (element == null) {
        throw new IllegalArgumentException("a null in a collection; remove it");
      }
      return element;
    }

    @Override
    public boolean isImmutable(Object value) {
      return UNMODIFIABLE.contains(value.getClass())
          && ((Collection<?>) value).stream().allMatch(held::isImmutable);
    }

    /**
     * Preserves stored fields that the elements' Java type lacks, by copying them from the old
     * elements to the new ones. This only works for elements that are otherwise unchanged. If
     * several old elements differ only in such fields, a list matches them in order, and a set
     * keeps all of them.
     */
    @Override
    public Object complete(Object before, Object after, String place, Set<String> others) {
      if (held.objects().isEmpty()) {
        return after;
      }
      Map<Object, Deque<Object>> known = new HashMap<>();
      for (Object element : (List<?>) before) {
        if (element != null) {
          Object seen = held.toDocument(held.fromDocument(element));
          known.computeIfAbsent(seen, same -> new ArrayDeque<>()).add(element);
        }
      }
      List<Object> whole = new ArrayList<>();
      for (Object element : (List<?>) after) {
        Deque<Object> previous = known.getOrDefault(element, new ArrayDeque<>());
        do {
          Object one = previous.isEmpty() ? element : previous.pop();
          whole.add(held.complete(one, element, place, others));
        } while (set && !previous.isEmpty());
      }
      return whole;
    }

    @Override
    public Object fromDocument(Object stored) {
      Collection<Object> values = set ? new LinkedHashSet<>() : new ArrayList<>();
      for (Object element : (List<?>) stored) {
        values.add(held.fromDocument(element));
      }
      return values instanceof Set<Object> read
          ? Collections.unmodifiableSet(read)
          : Collections.unmodifiableList((List<Object>) values);
    }

    @Override
    public Object missing() {
      return null;
    }
  }

  /** A Map with String keys. Values that are read from etcd are unmodifiable. */
  record OfMap(ValueType held) implements ContainerType {
    @Override
    public String describe() {
      return "map<" + held.describe() + ">";
    }

    @Override
    public Object toDocument(Object value) {
      Map<String, Object> stored = new LinkedHashMap<>();
      ((Map<?, ?>) value)
          .forEach((key, element) -> {
            if (key == null || element == null) {
              throw new IllegalArgumentException("a null in a map; remove it");
            }
            Object one = held.toDocument(element);
            if (one == null) {
              throw new IllegalArgumentException("an empty Optional in a map; remove its key");
            }
            stored.put(Parts.wellFormed((String) key), one);
          });
      return stored;
    }

    @Override
    public boolean isImmutable(Object value) {
      return UNMODIFIABLE.contains(value.getClass())
          && ((Map<?, ?>) value).values().stream().allMatch(held::isImmutable);
    }

    @Override
    public Object complete(Object before, Object after, String place, Set<String> others) {
      Map<String, Object> whole = new LinkedHashMap<>();
      ((Map<?, ?>) after)
          .forEach((key, element) -> {
            Object previous = ((Map<?, ?>) before).get(key);
            whole.put(
                (String) key,
                previous == null ? element : held.complete(previous, element, place, others));
          });
      return whole;
    }

    @Override
    public Object fromDocument(Object stored) {
      Map<String, Object> values = new LinkedHashMap<>();
      ((Map<?, ?>) stored)
          .forEach((key, element) -> values.put((String) key, held.fromDocument(element)));
      return Collections.unmodifiableMap(values);
    }

    @Override
    public Object missing() {
      return null;
    }
  }
}
