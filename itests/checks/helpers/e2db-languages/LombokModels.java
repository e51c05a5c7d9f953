import java.util.List;
import lombok.AllArgsConstructor;
import lombok.Builder;
import lombok.Data;
import lombok.NoArgsConstructor;
import lombok.Singular;
import lombok.Value;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Increment;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.Table;

/** Stores classes that Lombok generates. Run it with assertions enabled. */
public final class LombokModels {
  @Data
  @Table("users")
  static class Bean {
    @Id @Increment private long id;
    @Index private String eTag = "first";
    private boolean isActive = true;
  }

  @Value
  @Builder
  @NoArgsConstructor(force = true)
  @AllArgsConstructor
  @Table("users")
  static class Built {
    @Id @Increment long id;
    @Index String eTag;
    boolean isActive;
    @Index @Builder.Default int seats = 5;
    @Singular List<String> tags;
  }

  @Value
  static class NoConstructor {
    @Id long id;
  }

  public static void main(String[] args) {
    try (E2db db = E2db.connect(E2dbConfig.of(args[0]).withNamespace("lombok"))) {
      E2dbTable<Bean> beans = db.table(Bean.class);
      Bean old = beans.insert(new Bean());
      assert beans.find(Bean::getETag, "first").equals(List.of(old));
      assert beans.find(Bean::isActive, true).equals(List.of(old));

      E2dbTable<Built> values = db.table(Built.class);
      Built built = values.insert(Built.builder().tag("staff").build());
      assert values.find(Built::getSeats, 5).equals(List.of(built));
      assert values.find(Built::getSeats, 0).equals(List.of(new Built(1, "first", true, 0, null)));
      try {
        db.table(NoConstructor.class);
        throw new AssertionError("a class without a usable constructor was accepted");
      } catch (E2dbException e) {
        assert e.getMessage().contains("@NoArgsConstructor(force = true)") : e;
      }
    }
  }
}
