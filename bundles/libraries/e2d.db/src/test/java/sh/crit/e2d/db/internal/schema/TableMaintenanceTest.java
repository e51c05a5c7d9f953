package sh.crit.e2d.db.internal.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Table;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.internal.codec.RowCodec;
import sh.crit.e2d.db.internal.codec.Sealer;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.model.ModelReader;
import sh.crit.e2d.db.internal.model.TableModel;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Transactions;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Maintenance by two programs at the same time. */
@ExtendWith(SharedEtcd.class)
class TableMaintenanceTest {
  static final class Older {
    @Table("things")
    record Thing(@Id int id, String name) {}
  }

  static final class Newer {
    @Table("things")
    record Thing(@Id int id, @Index String name) {}
  }

  static final class Without {
    @Table(value = "things", version = 2)
    record Thing(@Id int id, String name) {}
  }

  static final class Again {
    @Table(value = "things", version = 3)
    record Thing(@Id int id, @Index String name) {}
  }

  private static OpenTable open(Schemas schemas, Layout layout, E2dbConfig config, Class<?> type) {
    TableModel model = ModelReader.read(type, Map.of());
    RowCodec codec = new RowCodec(model, config.codec(), new Sealer(List.of()), Map.of());
    return new OpenTable(
        model, layout, codec, schemas.open(model, codec, TableOptions.none(), next -> {}));
  }

  @Test
  void anIndexThatIsAddedAgainIsNotDeleted(E2dbConfig config) {
    try (Etcd etcd = new Etcd(config)) {
      Layout layout = Layout.persistent(config.namespace());
      Schemas schemas = new Schemas(etcd, layout);
      open(schemas, layout, config, Newer.Thing.class);
      open(schemas, layout, config, Without.Thing.class);
      assertEquals(
          List.of("index/name"), schemas.read("things").orElseThrow().description().dropping());
      open(schemas, layout, config, Again.Thing.class);
      Description again = schemas.read("things").orElseThrow().description();
      assertEquals(List.of(), again.dropping());
      assertEquals(List.of("name"), again.building());
    }
  }

  @Test
  void anOlderProgramLeavesAnIndexToThoseThatDeclareIt(E2dbConfig config) {
    Layout layout = Layout.persistent(config.namespace());
    try (Etcd etcd = new Etcd(config);
        E2db db = E2db.connect(config)) {
      db.table(Older.Thing.class).insert(new Older.Thing(1, "one"));
      Schemas schemas = new Schemas(etcd, layout);
      OpenTable older = open(schemas, layout, config, Older.Thing.class);
      open(schemas, layout, config, Newer.Thing.class);
      assertTrue(schemas.unfinished("things"));
      try (Transactions transactions =
          new Transactions(
              etcd,
              layout,
              config,
              table -> table.state(schemas.refresh(table.model(), table.codec())))) {
        new TableMaintenance(etcd, schemas, transactions, config.operationLimit()).finish(older);
      }
      assertEquals(List.of("name"), schemas.tables().get(0).building());
      E2dbTable<Newer.Thing> newer = db.table(Newer.Thing.class);
      assertEquals(1, newer.find(Newer.Thing::name, "one").size());
      assertEquals(0, db.reindex(newer));
    }
  }

  @Test
  void aDropFailsIfItsTableIsBackButNotIfAnotherWasCreated(E2dbConfig config) {
    try (Etcd etcd = new Etcd(config)) {
      Layout layout = Layout.persistent(config.namespace());
      Schemas schemas = new Schemas(etcd, layout);
      long created = open(schemas, layout, config, Older.Thing.class).state().revision();

      schemas.remove("things", created - 1, () -> {});
      E2dbException failure =
          assertThrows(E2dbException.class, () -> schemas.remove("things", created + 1, () -> {}));

      assertEquals(E2dbException.Reason.CONFLICT, failure.reason());
      assertTrue(schemas.read("things").isPresent());
    }
  }
}
