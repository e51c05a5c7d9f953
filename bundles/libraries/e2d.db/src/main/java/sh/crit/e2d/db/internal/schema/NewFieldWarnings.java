package sh.crit.e2d.db.internal.schema;

import io.etcd.jetcd.api.KeyValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.internal.codec.RowCodec;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.model.InitialValues;
import sh.crit.e2d.db.internal.model.InitialValues.Initialized;
import sh.crit.e2d.db.internal.model.StoredValues;
import sh.crit.e2d.db.internal.model.TableModel;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Pages;

/**
 * Warns about new fields that are empty in existing rows although the developer probably expects a
 * value: fields with an initial value, and renamed fields. Only the application that adds the field
 * to the table's description in etcd warns, so restarts and rollbacks log nothing.
 */
final class NewFieldWarnings {
  private static final Logger LOGGER = LoggerFactory.getLogger(NewFieldWarnings.class);

  private final TableModel model;
  private final RowCodec codec;
  private final Map<String, String> oldFields;
  private final Map<String, String> ownFields;
  private final boolean sameVersion;

  NewFieldWarnings(TableModel model, RowCodec codec, Description previous) {
    this.model = model;
    this.codec = codec;
    this.oldFields = previous.fields();
    this.ownFields = Description.of(model, codec.codecName()).fields();
    this.sameVersion = previous.version() == model.version();
  }

  /**
   * Logs the warnings, and never throws. Reads the rows only if the model is not enough to decide.
   */
  void log(Etcd etcd, Layout layout) {
    try {
      List<Initialized> initialized = InitialValues.find(model.struct(), this::isAdded);
      if (sameVersion) {
        // Warn even if the table is empty, because older applications keep writing rows without the
        // field.
        initialized.forEach(this::warnOfInitialValue);
        List<String> replaced =
            oldFields.keySet().stream().filter(old -> !replacements(old).isEmpty()).toList();
        Map<String, FieldUsage> usage = scan(etcd, layout, replaced.stream());
        replaced.stream()
            .filter(old -> usage.get(old).isStillWritten())
            .forEach(this::warnOfRename);
      } else {
        Map<String, FieldUsage> migrated =
            scan(etcd, layout, initialized.stream().map(Initialized::path));
        initialized.stream()
            .filter(field -> migrated.get(field.path()).isMissingInSomeRow())
            .forEach(this::warnOfInitialValue);
      }
    } catch (RuntimeException e) {
      LOGGER.info("{}: cannot check the new fields against existing rows", model.typeName(), e);
    }
  }

  /** Whether a field is new in an object that existing rows may contain. */
  private boolean isAdded(String path) {
    String parent = parent(path);
    return !oldFields.containsKey(path) && (parent.isEmpty() || oldFields.containsKey(parent));
  }

  /**
   * Returns the fields to which an old field may have been renamed: new fields with the same type
   * and parent. Empty if the model still has the old field.
   */
  private List<String> replacements(String old) {
    if (ownFields.containsKey(old)) {
      return List.of();
    }
    return ownFields.keySet().stream()
        .filter(this::isAdded)
        .filter(added -> parent(added).equals(parent(old)))
        .filter(added -> ownFields.get(added).equals(oldFields.get(old)))
        .toList();
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('.')));
  }

  private Map<String, FieldUsage> scan(Etcd etcd, Layout layout, Stream<String> paths) {
    Map<String, FieldUsage> usage = new HashMap<>();
    paths.forEach(path -> usage.put(path, new FieldUsage()));
    if (!usage.isEmpty()) {
      Pages.walk(etcd, OpenTable.below(layout.rows(model.name())), false, page -> add(page, usage));
    }
    return usage;
  }

  private long add(List<KeyValue> rows, Map<String, FieldUsage> usage) {
    for (KeyValue row : rows) {
      Map<String, Object> document = codec.decode(row.getValue());
      usage.forEach((path, field) ->
          field.add(row.getCreateRevision(), StoredValues.present(model.struct(), document, path)));
    }
    return rows.size();
  }

  private void warnOfInitialValue(Initialized field) {
    LOGGER.warn(
        "{}.{}: this new field reads as {}, not as its default value, in rows that were written"
            + " without it; handle that value, or raise the version of @Table to {} and set the"
            + " field in a migration",
        model.typeName(),
        field.path(),
        field.missing(),
        model.version() + 1);
  }

  private void warnOfRename(String old) {
    LOGGER.warn(
        "{}.{}: the model no longer has this field, but rows have values in it; if you renamed it"
            + " to {}, which is empty in those rows, raise the version of @Table to {} and move the"
            + " values in a migration",
        model.typeName(),
        old,
        String.join(" or ", replacements(old)),
        model.version() + 1);
  }
}
