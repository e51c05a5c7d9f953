package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.key.Parts;

/** An index or a unique constraint. */
public record IndexModel(String name, boolean unique, List<FieldPath> fields, Index.Holds holds) {

  /** Replaces the value of an encrypted field with a hash, for use in an index key. */
  public interface FieldHasher {
    ByteString hide(FieldPath field, ByteString part);
  }

  /** Whether the index contains hashes that depend on a secret. */
  public boolean encrypted() {
    return fields.stream().anyMatch(FieldPath::encrypted);
  }

  /** Whether the index is on a collection, so that a row may have several entries. */
  public boolean many() {
    return fields.get(0).collection();
  }

  /** Returns the index's definition as text. When it changes, the entries must be rebuilt. */
  public String describe() {
    return (unique ? "unique(" : "index(")
        + fields.stream().map(FieldPath::name).collect(Collectors.joining(","))
        + ")"
        + (holds == Index.Holds.KEY ? " of keys" : "");
  }

  /**
   * Returns the key prefix of each index entry of a row. A prefix consists of the indexed values,
   * each followed by a separator. A unique constraint has no entry for a row with a null in its
   * fields.
   */
  public List<ByteString> values(Map<String, Object> document, FieldHasher hiding) {
    if (many()) {
      return fields.get(0).parts(document).stream()
          .map(part -> KeyBytes.terminated(List.of(hiding.hide(fields.get(0), part))))
          .toList();
    }
    List<ByteString> parts = new ArrayList<>(fields.size());
    for (FieldPath field : fields) {
      ByteString part = field.storedPart(document);
      if (unique && part.equals(Parts.NULL)) {
        return List.of();
      }
      parts.add(hiding.hide(field, part));
    }
    return List.of(KeyBytes.terminated(parts));
  }
}
