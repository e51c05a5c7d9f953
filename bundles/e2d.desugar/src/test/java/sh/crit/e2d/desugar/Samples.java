package sh.crit.e2d.desugar;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Lambdas and records of every kind; returns what they compute. */
public final class Samples implements Callable<List<Object>> {
  private final List<Object> results = new ArrayList<>();

  @Override
  public List<Object> call() {
    captures((byte) -1, (short) -2, 'c', 3, 4L, 5.5f, 6.5, true);
    references();
    conversions();
    wrongTypes();
    records();
    results.add(new Inner().greeting().get());
    results.add(Greeter.nobody().get());
    Supplier<String> serializable = (Supplier<String> & Serializable) () -> "kept";
    results.add(serializable instanceof Serializable);
    return results;
  }

  private void captures(byte b, short s, char c, int i, long l, float f, double d, boolean z) {
    int[] array = {7};
    String none = null;
    Stream.<Supplier<Object>>of(
            () -> List.of(b, s, c, i, l, f, d, z), () -> array[0] + none, results::size, () -> 8)
        .map(Supplier::get)
        .forEach(results::add);
    DoubleUnaryOperator wide = x -> x * d + l;
    results.add(wide.applyAsDouble(2));
  }

  private void references() {
    Stream.<Function<String, Object>>of(
            String::length, Integer::parseInt, StringBuilder::new, "a"::concat, Arrays::asList)
        .forEach(function -> results.add(function.apply("12").toString()));
    IntFunction<long[]> arrays = long[]::new;
    results.add(arrays.apply(2).length);
    Function<List<?>, String> ofObject = List::toString;
    results.add(ofObject.apply(List.of(1)));
    BiConsumer<List<Object>, Object> resultUnused = List::add;
    resultUnused.accept(results, "added");
    Consumer<String> wideResultUnused = Long::parseLong;
    wideResultUnused.accept("1");
    Supplier<Integer> ofHiddenClass = new StringBuilder("abc")::length;
    results.add(ofHiddenClass.get());
  }

  private void conversions() {
    IntToDoubleFunction widened = Math::sqrt;
    results.add(widened.applyAsDouble(9));
    ToLongFunction<String> unboxedAndWidened = Integer::valueOf;
    results.add(unboxedAndWidened.applyAsLong("10"));
    Function<Character, Long> character = Samples::twice;
    results.add(character.apply('a'));
    Function<Short, Long> small = Samples::twice;
    results.add(small.apply((short) -3));
    BiFunction<Byte, Byte, Integer> bytes = Byte::compare;
    results.add(bytes.apply((byte) -1, (byte) 1));
    LongSupplier generic = ((Supplier<Integer>) () -> 11)::get;
    results.add(generic.getAsLong());
    ToIntFunction<String> code = text -> text.charAt(0);
    results.add(code.applyAsInt("x"));
  }

  private static long twice(long number) {
    return 2 * number;
  }

  @SuppressWarnings("unchecked") // The wrong type is the point.
  private void wrongTypes() {
    Function<String, String> ofText = String::valueOf;
    Function<Long, Long> ofNumber = Samples::twice;
    for (Object function : List.of(ofText, ofNumber)) {
      for (Object argument : Arrays.asList(1, null)) {
        try {
          results.add(((Function<Object, Object>) function).apply(argument));
        } catch (ClassCastException | NullPointerException e) {
          results.add(e.getClass());
        }
      }
    }
  }

  private void records() {
    List<Object> all =
        Arrays.asList(
            new Row("a", 1, 0.0, true, 'c'),
            new Row("a", 1, 0.0, true, 'c'),
            new Row("a", 1, -0.0, true, 'c'),
            new Row("a", 1, 0.0, true, 'd'),
            new Row(null, 1L << 40, Double.NaN, false, 'c'),
            new Row(null, 1L << 40, Double.NaN, false, 'c'),
            new Empty(),
            new Empty(),
            null);
    for (Object one : all.subList(0, all.size() - 1)) {
      results.add(one + " " + one.hashCode() + " " + all.stream().map(one::equals).toList());
    }
  }

  private record Row(String text, long number, double fraction, boolean flag, char letter) {}

  private record Empty() {}

  @SuppressWarnings("UnnecessaryLambda") // Lambdas in an interface are the point.
  private interface Greeter {
    static Supplier<String> nobody() {
      return () -> "nobody";
    }

    default Supplier<String> greeting() {
      return () -> "hello " + name();
    }

    String name();
  }

  /** Refers to private members of its nest, and to protected ones of another package. */
  private final class Inner extends ArrayList<String> implements Greeter {
    @Override
    public String name() {
      addAll(List.of("a", "b", "c"));
      BiConsumer<Integer, Integer> inherited = this::removeRange;
      inherited.accept(0, 1);
      Supplier<String> ofSuper = super::toString;
      Supplier<Inner> created = Inner::new;
      Function<Long, Long> ofOuter = Samples::twice;
      return ofSuper.get() + created.get().size() + ofOuter.apply((long) results.size());
    }
  }
}
