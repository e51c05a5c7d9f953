package sh.crit.e2d.db;

import java.util.List;
import java.util.Map;

/**
 * The description (schema) of a table, as stored in etcd.
 *
 * @param key the fields of the primary key
 * @param encrypted the fields that are encrypted; {@code *} for whole rows
 * @param fields the type of each field, by field name and in field order
 * @param indexes the fields of each index, by index name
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
  /** Whether the field at a path, such as {@code address.city}, is stored encrypted. */
  public boolean isEncrypted(String path) {
    String field = path.split("\\.", -1)[0];
    return encrypted.contains(field) || (encrypted.contains("*") && !key.contains(field));
  }
}
