package sh.crit.e2d.keyspace.internal.values;

import java.util.List;

/** An item in JSON or CBOR, where fields are identified by name instead of by number. */
interface NamedItem extends Item {
  /** The elements of a list, nothing for null, and otherwise the item itself. */
  List<Item> elements();

  @Override
  default List<Item> get(String name, int number) {
    if (name.isEmpty()) {
      return List.of(this);
    }
    return entries().stream()
        .filter(entry -> entry.getKey().equals(name))
        .flatMap(entry -> ((NamedItem) entry.getValue()).elements().stream())
        .toList();
  }
}
