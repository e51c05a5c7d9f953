package sh.crit.e2d.db.rolling;

import java.util.List;
import java.util.function.Function;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Table;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.Unique;

/** One release's class for the table of items. */
record ModelRelease<T extends ModelRelease.Item>(Class<T> type, Function<Values, T> row) {
  static final int MIGRATED_RANK = 2;
  static final ModelRelease<First> FIRST =
      new ModelRelease<>(First.class, v -> new First(v.id(), v.team(), v.code()));
  static final List<ModelRelease<?>> COMPATIBLE =
      List.of(
          new ModelRelease<>(ByTeam.class, v -> new ByTeam(v.id(), v.team(), v.code(), v.rank())),
          new ModelRelease<>(ByRank.class, v -> new ByRank(v.id(), v.team(), v.code(), v.rank())),
          new ModelRelease<>(
              UniqueCode.class, v -> new UniqueCode(v.id(), v.team(), v.code(), v.rank())));
  static final ModelRelease<Migrated> MIGRATED =
      new ModelRelease<>(Migrated.class, v -> new Migrated(v.id(), v.team(), v.code(), v.rank()));

  interface Item {
    int id();

    String team();

    String code();

    default int rank() {
      return 0;
    }
  }

  record Values(int id, String team, String code, int rank) implements Item {
    Values withRank(int other) {
      return new Values(id, team, code, other);
    }
  }

  @Table("items")
  record First(@Id int id, String team, String code) implements Item {}

  @Table("items")
  record ByTeam(@Id int id, @Index String team, String code, int rank) implements Item {}

  @Table("items")
  @Index(
      fields = {"team", "rank"},
      holds = Index.Holds.KEY)
  record ByRank(@Id int id, String team, String code, @Index int rank) implements Item {}

  @Table("items")
  record UniqueCode(@Id int id, String team, @Unique String code, int rank) implements Item {}

  @Table(value = "items", version = 2)
  record Migrated(@Id int id, @Index String team, String code, int rank) implements Item {}

  boolean unique() {
    return type.equals(UniqueCode.class);
  }

  TableOptions options(boolean background) {
    TableOptions options =
        background || unique() ? TableOptions.none().inBackground() : TableOptions.none();
    if (!equals(MIGRATED)) {
      return options;
    }
    return options.migrate(
        1,
        stored -> {
          stored.put("rank", (long) MIGRATED_RANK);
          return stored;
        });
  }
}
