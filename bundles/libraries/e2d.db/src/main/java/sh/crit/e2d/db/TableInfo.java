package sh.crit.e2d.db;

import java.util.List;
import java.util.Map;

/**
 * The description of a table in etcd.
 *
 * @param key the fields of the primary key
 * @param encrypted the fields that are encrypted; {@code *} for whole rows
 * @param fields the types by name, in order
 * @param indexes the indexed fields by name of the index
 * @param building the indexes that are not complete yet
 */
public record TableInfo(
    String name,
    int version,
    String codec,
    List<String> key,
    Map<String, String> fields,
    List<String> encrypted,
    Map<String, String> indexes,
    List<String> building) {
  /** Whether a field, or one of an embedded object, is stored encrypted. */
  public boolean isEncrypted(String path) {
    String field = path.split("\\.", -1)[0];
    return encrypted.contains(field) || (encrypted.contains("*") && !key.contains(field));
  }
}
