package sh.crit.e2d.db.internal.model;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.TableInfo;

/**
 * Builds the model of a table from its description in etcd, so that rows can be read without their
 * Java class. The model omits indexes on encrypted fields and on types that only a newer e2db
 * knows, and does not mark any field as encrypted.
 */
public final class DescribedModel {
  private static final Pattern INDEX = Pattern.compile("(unique|index)\\(([^)]*)\\)( of keys)?");

  private final TableInfo info;
  private final Struct struct;

  private DescribedModel(TableInfo info) {
    this.info = info;
    this.struct = struct("");
  }

  /** Returns the model for a description. */
  public static TableModel of(TableInfo info) {
    DescribedModel described = new DescribedModel(info);
    return new TableModel(
        info.name(),
        info.version(),
        described.struct,
        info.key().stream().map(described::path).toList(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        described.indexes().stream().filter(index -> !index.encrypted()).toList(),
        false);
  }

  /** Returns the indexes including the encrypted ones, for applications that have the secret. */
  public static List<IndexModel> allIndexes(TableInfo info) {
    return new DescribedModel(info).indexes();
  }

  /**
   * Returns the struct of the fields directly below a path prefix. The description lists the fields
   * of embedded objects by their dotted paths.
   */
  private Struct struct(String prefix) {
    List<FieldModel> fields = new ArrayList<>();
    info.fields()
        .forEach((path, type) -> {
          String name = path.startsWith(prefix) ? path.substring(prefix.length()) : ".";
          if (name.indexOf('.') < 0) {
            boolean inKey = info.key().contains(path);
            ValueType known = type(type, path);
            fields.add(
                new FieldModel(
                    name, null, inKey ? Scalars.inKey(known) : known, inKey, false, false));
          }
        });
    return new Struct(Map.class, null, List.copyOf(fields));
  }

  private ValueType type(String described, String path) {
    int open = described.indexOf('<');
    if (open < 0 || !described.endsWith(">")) {
      return Scalars.named(described)
          .<ValueType>map(scalar -> scalar)
          .orElseGet(() -> struct(path + "."));
    }
    ValueType held = type(described.substring(open + 1, described.length() - 1), path);
    return described.startsWith("map")
        ? new ContainerType.OfMap(held)
        : new ContainerType.OfCollection(held, described.startsWith("set"));
  }

  private FieldPath path(String name) {
    return FieldPath.of(info.name(), struct, name)
        .orElseThrow(() ->
            new E2dbException(
                Reason.BAD_DATA,
                info.name() + "." + name,
                "is used in the table's description, but not defined there; use a newer e2db"));
  }

  private FieldPath indexed(String name) {
    return info.isEncrypted(name) ? path(name).asEncrypted() : path(name);
  }

  private List<IndexModel> indexes() {
    Map<String, IndexModel> indexes = new LinkedHashMap<>();
    info.indexes()
        .forEach((name, of) -> {
          Matcher index = INDEX.matcher(of);
          if (index.matches()) {
            List<String> fields = List.of(index.group(2).split(",", -1));
            boolean known = fields.stream().allMatch(f -> path(f).scalar().isPresent());
            if (known) {
              indexes.put(
                  name,
                  new IndexModel(
                      name,
                      index.group(1).equals("unique"),
                      fields.stream().map(this::indexed).toList(),
                      index.group(3) == null ? Index.Holds.ROW : Index.Holds.KEY));
            }
          }
        });
    return List.copyOf(indexes.values());
  }
}
