package sh.crit.e2d.db.internal;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.db.Documents;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.TableInfo;
import sh.crit.e2d.db.internal.codec.RowCodec;
import sh.crit.e2d.db.internal.codec.Sealer;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.model.FieldPath;
import sh.crit.e2d.db.internal.model.TableModel;
import sh.crit.e2d.db.internal.query.Execution;
import sh.crit.e2d.db.internal.query.QuerySpec;
import sh.crit.e2d.db.internal.schema.Schemas;
import sh.crit.e2d.db.internal.txn.Conflict;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Row;
import sh.crit.e2d.db.internal.txn.SnapshotReader;

/** Reads a table without its Java class, using the description (schema) that is stored in etcd. */
final class StoredTable implements Documents {
  /** The maximum number of attempts for a read while the table's description keeps changing. */
  private static final int ATTEMPTS = 20;

  private final String name;
  private final Schemas schemas;
  private final Layout layout;
  private final Etcd etcd;
  private final E2dbConfig config;
  private final CurrentTransaction running;

  StoredTable(
      String name,
      Schemas schemas,
      Layout layout,
      Etcd etcd,
      E2dbConfig config,
      CurrentTransaction running) {
    this.name = name;
    this.schemas = schemas;
    this.layout = layout;
    this.etcd = etcd;
    this.config = config;
    this.running = running;
  }

  @Override
  public TableInfo info() {
    return schemas.describe(name).info();
  }

  @Override
  public long count() {
    running.readsApart("E2db.documents");
    KeyRange rows = OpenTable.below(layout.rows(name));
    return etcd.range(
            RangeRequest.newBuilder()
                .setKey(rows.from())
                .setRangeEnd(rows.to())
                .setCountOnly(true)
                .build())
        .getCount();
  }

  /** The table with its current description. */
  private record Current(TableInfo info, OpenTable table) {
    boolean encryptsRows() {
      return info.encrypted().contains("*");
    }

    TableModel model() {
      return table.model();
    }

    E2dbException bad(String field, String what) {
      String subject = field.isEmpty() ? info.name() : info.name() + "." + field;
      return new E2dbException(Reason.BAD_QUERY, subject, what);
    }
  }

  private <R> R read(Function<Current, R> work) {
    running.readsApart("E2db.documents");
    for (int attempt = 1; ; attempt++) {
      Schemas.Described described = schemas.describe(name);
      TableInfo info = described.info();
      if (!info.codec().equals(config.codec().name())) {
        throw new E2dbException(
            Reason.BAD_QUERY,
            name,
            "its rows use the codec " + info.codec() + "; pass it to E2dbConfig.withCodec");
      }
      TableModel model = described.model();
      RowCodec codec = new RowCodec(model, config.codec(), new Sealer(List.of()), Map.of());
      try {
        return work.apply(
            new Current(info, new OpenTable(model, layout, codec, described.state())));
      } catch (Conflict e) {
        if (attempt == ATTEMPTS) {
          throw new E2dbException(Reason.CONFLICT, name, "its description keeps changing", e);
        }
      }
    }
  }

  @Override
  public Optional<Map<String, Object>> get(String... key) {
    return read(now -> {
      List<FieldPath> fields = now.model().key();
      Object[] values = new Object[key.length];
      for (int i = 0; i < key.length; i++) {
        values[i] = i < fields.size() ? value(now, fields.get(i), key[i]) : key[i];
      }
      ByteString row = now.table().row(now.model().keyOf(values));
      return etcd.range(RangeRequest.newBuilder().setKey(row).build()).getKvsList().stream()
          .findFirst()
          .map(kv -> document(now, kv));
    });
  }

  private static Object value(Current now, FieldPath field, String text) {
    try {
      return field.scalar().orElseThrow().ofText(text);
    } catch (RuntimeException e) {
      String type = field.leaf().describe();
      throw now.bad(field.name(), "is " + type + ", and '" + text + "' is not one");
    }
  }

  @Override
  public List<Map<String, Object>> find(Map<String, String> values, int limit) {
    return read(now -> {
      if (now.encryptsRows() && values.isEmpty()) {
        return keys(now, limit);
      }
      List<Filter<Object>> all = new ArrayList<>();
      values.forEach((field, text) -> all.add(filter(now, field, text)));
      QuerySpec spec = new QuerySpec(new Filter.All<>(all), List.of(), false, 0, limit);
      SnapshotReader reader =
          new SnapshotReader(etcd, config.operationLimit(), 0, OpenTable::state);
      return new Execution(now.table(), spec, reader)
          .rows()
          .map(Row::document)
          .map(document -> shown(now.info(), document))
          .toList();
    });
  }

  private static Filter<Object> filter(Current now, String name, String text) {
    FieldPath field = now.model().path(name);
    if (now.encryptsRows() || now.info().isEncrypted(name)) {
      throw now.bad(
          name, "is encrypted, and only an application with the secret can search for it");
    }
    if (field.scalar().isEmpty()) {
      throw now.bad(name, "has several values; specify one of them, for example address.city");
    }
    Object value = value(now, field, text);
    return field.collection() ? Filter.contains(name, value) : Filter.eq(name, value);
  }

  private List<Map<String, Object>> keys(Current now, int limit) {
    KeyRange range = OpenTable.below(now.table().rows());
    return etcd
        .range(
            RangeRequest.newBuilder()
                .setKey(range.from())
                .setRangeEnd(range.to())
                .setKeysOnly(true)
                .setLimit(limit)
                .build())
        .getKvsList()
        .stream()
        .limit(limit)
        .map(kv -> document(now, kv))
        .toList();
  }

  private static Map<String, Object> document(Current now, KeyValue row) {
    if (now.encryptsRows()) {
      Map<String, Object> document = new LinkedHashMap<>();
      document.put(KEY, row.getKey().substring(now.table().rows().size()).toStringUtf8());
      document.put(ROW, ENCRYPTED);
      return document;
    }
    return shown(now.info(), now.table().codec().decode(row.getValue()));
  }

  private static Map<String, Object> shown(TableInfo info, Map<String, Object> document) {
    info.encrypted().forEach(field -> document.replace(field, ENCRYPTED));
    return document;
  }
}
