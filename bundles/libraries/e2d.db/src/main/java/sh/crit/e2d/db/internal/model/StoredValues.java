package sh.crit.e2d.db.internal.model;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Looks up a field in a stored row, even if the model lacks the field or it is in a collection. */
public final class StoredValues {
  private StoredValues() {}

  /**
   * Returns whether the field has a value. The list has one element for each object in the row that
   * could have the field, such as each element of a collection.
   *
   * @param path the field's dotted path, as in the table's description; only its last segment may
   *     be unknown to the model
   */
  public static List<Boolean> present(Struct row, Map<String, Object> document, String path) {
    return presentIn(row, document, path).toList();
  }

  private static Stream<Boolean> presentIn(ValueType type, Object stored, String path) {
    if (stored == null) {
      return Stream.empty();
    }
    if (type instanceof ContainerType.OfOptional optional) {
      return presentIn(optional.held(), stored, path);
    }
    if (type instanceof ContainerType container) {
      Collection<?> elements = stored instanceof Map<?, ?> map ? map.values() : (List<?>) stored;
      return elements.stream().flatMap(element -> presentIn(container.held(), element, path));
    }
    String[] steps = path.split("\\.", 2);
    Object value = ((Map<?, ?>) stored).get(steps[0]);
    return steps.length == 1
        ? Stream.of(value != null)
        : presentIn(((Struct) type).field(steps[0]).orElseThrow().type(), value, steps[1]);
  }
}
