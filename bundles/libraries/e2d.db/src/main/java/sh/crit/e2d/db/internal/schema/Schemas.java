package sh.crit.e2d.db.internal.schema;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.TableInfo;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.internal.codec.RowCodec;
import sh.crit.e2d.db.internal.codec.Sealer;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.model.TableModel;

/**
 * Reads and writes the descriptions (schemas) of tables in etcd. Safe for use by several threads.
 */
public final class Schemas {
  private final Etcd etcd;
  private final Layout layout;

  public Schemas(Etcd etcd, Layout layout) {
    this.etcd = etcd;
    this.layout = layout;
  }

  /** A description and the revision at which it was written. */
  record Stored(Description description, long revision) {}

  Optional<Stored> read(String table) {
    return lookUp(table, 0).stored();
  }

  /** A description, if there is one, and the header of etcd's response. */
  record Lookup(Optional<Stored> stored, ResponseHeader header) {}

  /** Reads a table's description at a revision, or at the newest revision if that is 0. */
  Lookup lookUp(String table, long revision) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(layout.table(table)).setRevision(revision).build();
    RangeResponse response = etcd.range(request);
    return new Lookup(
        response.getKvsList().stream().findFirst().map(kv -> stored(table, kv)),
        response.getHeader());
  }

  private static Stored stored(String table, KeyValue kv) {
    return new Stored(Description.decode(table, kv.getValue()), kv.getModRevision());
  }

  /** Writes a description. Returns empty instead if it has changed since the given revision. */
  Optional<Stored> write(Description description, long since) {
    return write(description, since, () -> {});
  }

  Optional<Stored> write(Description description, long since, Runnable precondition) {
    ByteString key = layout.table(description.table());
    TxnResponse response =
        etcd.repeatable(
            TxnRequest.newBuilder()
                .addCompare(Requests.changedAt(key, since))
                .addSuccess(Requests.put(key, description.encode()))
                .build(),
            precondition);
    return response.getSucceeded()
        ? Optional.of(new Stored(description, response.getHeader().getRevision()))
        : Optional.empty();
  }

  /**
   * Deletes a description unless it has changed since the given revision. The table's removals key,
   * which every deletion writes, remains as a tombstone. It distinguishes a dropped table from a
   * table that was lost in a restore.
   *
   * @throws E2dbException CONFLICT if the table still exists, because it was restored meanwhile
   */
  void remove(String table, long since, Runnable precondition) {
    ByteString key = layout.table(table);
    TxnResponse response =
        etcd.repeatable(
            TxnRequest.newBuilder()
                .addCompare(Requests.changedAt(key, since))
                .addSuccess(Requests.delete(key))
                .addSuccess(Requests.put(layout.removals(table), ByteString.EMPTY))
                .addFailure(Requests.getKeyOnly(key))
                .build(),
            precondition);
    List<KeyValue> remaining = response.getResponses(0).getResponseRange().getKvsList();
    if (remaining.stream().anyMatch(found -> found.getCreateRevision() < since)) {
      throw new E2dbException(
          Reason.CONFLICT, table, "was restored during the drop; drop it again to delete it");
    }
  }

  /** Returns the revision at which a missing table was dropped; 0 if it has no tombstone. */
  long droppedAt(String table) {
    RangeResponse found =
        etcd.range(RangeRequest.newBuilder().setKey(layout.removals(table)).build());
    return found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
  }

  /** A table's model as derived from its description, for callers that have no row class. */
  public record Described(TableInfo info, TableModel model, TableState state) {}

  /**
   * Returns the description of a table.
   *
   * @throws E2dbException BAD_QUERY if there is none
   */
  public Described describe(String table) {
    return read(table)
        .filter(stored -> !stored.description().dropped())
        .map(stored -> stored.description().described(stored.revision()))
        .orElseThrow(() ->
            new E2dbException(
                Reason.BAD_QUERY,
                table,
                "there is no such table; the tables are "
                    + tables().stream().map(TableInfo::name).toList()));
  }

  /** Returns the existing tables. */
  public List<TableInfo> tables() {
    ByteString prefix = layout.tables();
    List<TableInfo> tables = new ArrayList<>();
    etcd.range(RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyBytes.endOf(prefix)).build())
        .getKvsList()
        .forEach(kv -> {
          String name = kv.getKey().substring(prefix.size()).toStringUtf8();
          Description description = Description.decode(name, kv.getValue());
          if (!description.dropped()) {
            tables.add(description.info());
          }
        });
    return tables;
  }

  /**
   * Creates a table, or updates its description to match the model.
   *
   * @param before is called with an existing table's new state, to check it before it is written
   * @return the table's state; maintenance work may remain, see {@link #unfinished}
   * @throws E2dbException SCHEMA_DIFFERS, WRONG_SECRET
   */
  public TableState open(
      TableModel model, RowCodec codec, TableOptions options, Consumer<TableState> before) {
    Description wanted = Description.of(model, codec.codecName());
    Description first = first(model, codec);
    while (true) {
      Optional<Stored> found = read(model.name());
      if (found.isPresent() && found.get().description().dropped()) {
        throw differs(wanted, "is being dropped; call E2db.drop to finish, then open it again");
      }
      found.ifPresent(stored -> mustKnowSecrets(codec, stored.description()));
      Description next =
          found
              .map(Stored::description)
              .map(stored -> next(stored, wanted.with(stored), options))
              .orElse(first);
      if (found.isPresent() && next.equals(found.get().description())) {
        return next.state(found.get().revision(), model);
      }
      found.ifPresent(stored -> before.accept(next.state(stored.revision(), model)));
      Optional<Stored> written = write(next, found.map(Stored::revision).orElse(0L));
      if (written.isPresent()) {
        found.ifPresent(
            old -> new NewFieldWarnings(model, codec, old.description()).log(etcd, layout));
        return next.state(written.get().revision(), model);
      }
    }
  }

  private static Description first(TableModel model, RowCodec codec) {
    Description wanted = Description.of(model, codec.codecName());
    return codec.seals() ? wanted.withSecrets(List.of(codec.secret())) : wanted;
  }

  /** Creates a table, unless one with that name exists. */
  public void create(TableModel model, RowCodec codec) {
    write(first(model, codec), 0);
  }

  /** Returns the names of a table's fields; empty if there is no such table. */
  public Optional<Set<String>> fields(String table) {
    return read(table).map(stored -> stored.description().fields().keySet());
  }

  /**
   * Throws if the codec lacks one of the table's encryption secrets, before any row is accessed.
   */
  private static void mustKnowSecrets(RowCodec codec, Description stored) {
    List<String> known = codec.sealer().secrets();
    if (codec.seals() && !known.containsAll(stored.secrets())) {
      throw Sealer.wrong(stored.table(), stored.secrets(), known);
    }
  }

  private static Description next(Description stored, Description wanted, TableOptions options) {
    SchemaDiff differences = new SchemaDiff(stored, wanted);
    if (differences.none()) {
      return stored;
    }
    boolean migrated =
        options.migrations().keySet().stream()
            .anyMatch(from -> from >= stored.version() && from < wanted.version());
    refuse(stored, wanted, differences, migrated);
    Set<String> building = new LinkedHashSet<>(stored.building());
    building.addAll(migrated ? wanted.indexes().keySet() : differences.newIndexes());
    building.retainAll(wanted.indexes().keySet());
    Set<String> dropping = new LinkedHashSet<>(stored.dropping());
    dropping.addAll(differences.oldIndexes());
    // Do not drop an index that the model declares. Another process may still be deleting the
    // index's old entries, and must not delete the new entries.
    wanted.indexes().forEach((name, of) -> dropping.remove(Description.place(name, of)));
    return wanted
        .withSecrets(stored.secrets())
        .with(
            List.copyOf(building),
            List.copyOf(dropping),
            beginning(stored, migrated || !differences.newIndexes().isEmpty()));
  }

  /**
   * Returns the row key at which the migration continues. If the change adds work for every row,
   * the migration starts again from the first row.
   */
  private static Optional<String> beginning(Description stored, boolean more) {
    return more ? Optional.of("") : stored.migrating();
  }

  private static void refuse(
      Description stored, Description wanted, SchemaDiff differences, boolean migrated) {
    if (wanted.version() < stored.version()) {
      throw differs(
          wanted,
          "has version "
              + stored.version()
              + " in etcd, but the model has version "
              + wanted.version()
              + "; use the newer model");
    }
    if (!differences.impossible().isEmpty()) {
      throw differs(wanted, differences.impossible() + "; copy the rows to another table");
    }
    List<String> all = new ArrayList<>(differences.needMigration());
    if (!migrated && !all.isEmpty()) {
      throw differs(
          wanted,
          all
              + "; raise the version above "
              + stored.version()
              + " and register a migration from it; row -> row drops fields that are in etcd only");
    }
    if (wanted.version() == stored.version() && !differences.needVersion().isEmpty()) {
      throw differs(
          wanted,
          differences.needVersion()
              + "; if that is intended, raise the version above "
              + stored.version());
    }
  }

  /**
   * Reads the state of a table whose description has changed.
   *
   * @throws E2dbException SCHEMA_DIFFERS if the table does not match the model any more,
   *     WRONG_SECRET if the table uses a secret that the codec lacks
   */
  public TableState refresh(TableModel model, RowCodec codec) {
    Stored found = check(model, codec);
    return found.description().state(found.revision(), model);
  }

  /** Reads the description, and throws unless it matches the model and the codec's secrets. */
  Stored check(TableModel model, RowCodec codec) {
    return check(read(model.name()), model, codec);
  }

  static Stored check(Optional<Stored> stored, TableModel model, RowCodec codec) {
    Stored found = stored.orElseThrow(() -> gone(model.name(), "has been dropped"));
    if (found.description().dropped()) {
      throw gone(model.name(), "is being dropped");
    }
    if (!matches(found.description(), model, codec)) {
      throw differs(
          found.description(),
          "was changed by an application with another model, version "
              + found.description().version()
              + "; use that model here too");
    }
    mustKnowSecrets(codec, found.description());
    return found;
  }

  static boolean matches(Description stored, TableModel model, RowCodec codec) {
    Description own = Description.of(model, codec.codecName()).with(stored);
    return new SchemaDiff(stored, own).none();
  }

  /**
   * Returns the state that a table had at a revision; empty if it did not match the model then.
   *
   * @throws E2dbException WRONG_SECRET if the table used a secret that the codec lacks; COMPACTED
   */
  public Optional<TableState> at(long revision, TableModel model, RowCodec codec) {
    Optional<Stored> found =
        lookUp(model.name(), revision)
            .stored()
            .filter(then -> matches(then.description(), model, codec));
    found.ifPresent(then -> mustKnowSecrets(codec, then.description()));
    return found.map(then -> then.description().state(then.revision(), model));
  }

  /** Whether a table has an unfinished migration, index build or deletion of index entries. */
  public boolean unfinished(String table) {
    return read(table).filter(stored -> stored.description().unfinished()).isPresent();
  }

  private static E2dbException gone(String table, String what) {
    return new E2dbException(
        Reason.SCHEMA_DIFFERS, table, what + "; call E2db.table again to create it again");
  }

  private static E2dbException differs(Description table, String what) {
    return new E2dbException(Reason.SCHEMA_DIFFERS, table.table(), what);
  }

  int connection() {
    return etcd.connection();
  }

  Layout layout() {
    return layout;
  }
}
