package sh.crit.e2d.ownership.check;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Identifies a world by all of its fields, including those of the module's objects. Times are
 * reduced to what the rules can distinguish, so that the number of states is finite.
 */
record StateKey(long high, long low) {
  static final long FIRST_MILLIS = 1_000_000_000_000L;
  static final long FIRST_NANOS = 1_000_000_000_000_000L;

  /** No timer of the protocol is longer. */
  private static final long OLDEST_NANOS = Duration.ofSeconds(100).toNanos();

  private static final long GAP_MILLIS = Duration.ofMinutes(10).toMillis();

  private static final Set<String> QUESTIONS =
      Set.of("asked", "answered", "number", "lastQuestion");

  /** Moves the numbers of questions, which begin at the wall clock's time, away from the times. */
  private static final long QUESTION_OFFSET = 2 * FIRST_MILLIS;

  static StateKey of(World world) {
    LongStream.Builder builder = LongStream.builder();
    flattenFields(world, builder);
    long[] values = builder.build().toArray();
    long[] times =
        LongStream.of(values)
            .filter(v -> v >= FIRST_MILLIS && v < FIRST_NANOS)
            .sorted()
            .distinct()
            .toArray();
    long high = 0;
    long low = 0;
    for (long value : values) {
      long reduced =
          value >= FIRST_NANOS ? Math.min(world.nanos - value, OLDEST_NANOS) : rank(times, value);
      high = Long.rotateLeft((high ^ reduced) * 0x9E3779B97F4A7C15L, 29) + 1;
      low = Long.rotateLeft((low + reduced) * 0xC2B2AE3D27D4EB4FL, 31) + 1;
    }
    return new StateKey(high, low);
  }

  private static void flattenFields(Object object, LongStream.Builder into) {
    for (Field field : Fields.of(object.getClass())) {
      Object value = Fields.get(field, object);
      if (QUESTIONS.contains(field.getName()) && value instanceof Long number && number > 0) {
        into.add(number + QUESTION_OFFSET);
      } else if (!field.getName().equals("answeredMillis")) {
        // The time of an answer counts only through the clock skew that a node derives from it.
        flatten(value, into);
      }
    }
  }

  /** Keeps the order of wall clock times and question numbers, and the long gaps between them. */
  private static long rank(long[] times, long time) {
    if (time < FIRST_MILLIS) {
      return time;
    }
    int index = Arrays.binarySearch(times, time);
    return FIRST_MILLIS + 2L * index + (index > 0 && time - times[index - 1] > GAP_MILLIS ? 1 : 0);
  }

  private static void flatten(Object value, LongStream.Builder into) {
    switch (value) {
      case null -> into.add(-1);
      case World _ -> {}
      case Number number -> into.add(number.longValue());
      case OptionalLong number -> into.add(number.orElse(-1));
      case Enum<?> constant -> into.add(constant.name().hashCode());
      case String _, Boolean _ -> into.add(value.hashCode());
      case Optional<?> optional -> flatten(optional.orElse(null), into);
      case Object[] array -> flatten(List.of(array), into);
      case Set<?> set -> flatten(set.stream().map(Object::toString).sorted().toList(), into);
      case Map<?, ?> map ->
          new TreeMap<>(map).forEach((key, each) -> flatten(List.of(key, each), into));
      case List<?> list -> {
        into.add(list.size());
        list.forEach(each -> flatten(each, into));
      }
      default -> {
        into.add(value.getClass().getName().hashCode());
        flattenFields(value, into);
      }
    }
  }
}
