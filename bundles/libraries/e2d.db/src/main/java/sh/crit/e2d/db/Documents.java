package sh.crit.e2d.db;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Read-only access to a table without its Java class, for shells and tools. It uses the table's
 * description (its schema) in etcd instead. Each row is returned as a document, a map of the stored
 * fields, with {@link #ENCRYPTED} in place of encrypted values. Thread-safe.
 */
@ProviderType
public interface Documents {
  /** The placeholder for an encrypted value in a document. */
  String ENCRYPTED = "(encrypted)";

  /** The document field that holds an encrypted row's primary key, as it is stored in etcd. */
  String KEY = "_key";

  /** The document field that holds {@link #ENCRYPTED} in place of an encrypted row. */
  String ROW = "_row";

  /** Returns the current description of the table. */
  TableInfo info();

  /** Returns the number of rows. */
  long count();

  /**
   * Returns the row with the given primary key.
   *
   * @param key the value of each key field, in order, as text in the form that documents use
   * @throws E2dbException BAD_QUERY if the number of values is wrong, or a value does not fit its
   *     field
   */
  Optional<Map<String, Object>> get(String... key);

  /**
   * Returns the first rows whose fields have the given values. Rows are ordered by a suitable index
   * if there is one, and otherwise by primary key.
   *
   * @param values the values to match, by field name (such as {@code address.city}), in the form
   *     that documents use. A collection matches if it contains the value. An empty map matches all
   *     rows
   * @param limit maximum number of rows
   * @throws E2dbException BAD_QUERY for unknown and encrypted fields, and for values that do not
   *     fit their field
   */
  List<Map<String, Object>> find(Map<String, String> values, int limit);
}
