package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.File;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Classes with the members that Kotlin's compiler creates. */
@ExtendWith(SharedEtcd.class)
class KotlinTest {
  /** {@code data class User(@Id val id: Long = 0, val email: String = "", val isActive: …)}. */
  static final class User {
    @Id private final long id;
    @Index private final String email;
    private final boolean isActive;

    User(long id, String email, boolean isActive) {
      this.id = id;
      this.email = email;
      this.isActive = isActive;
    }

    User() {
      this(0, "", false);
    }

    long getId() {
      return id;
    }

    String getEmail() {
      return email;
    }

    boolean isActive() {
      return isActive;
    }
  }

  /** What {@code User::email} is: a {@code kotlin.jvm.internal.PropertyReference1}. */
  public record Reference<T, V>(String getName, String getSignature, Function<T, V> getter) {}

  /** What the compiler does where a {@link Property} is needed. */
  private static <T, V> Property<T, V> converted(Reference<T, V> reference) {
    return row -> reference.getter().apply(row);
  }

  @Test
  void referencesToPropertiesNameFields(E2dbConfig config) {
    try (E2db db = E2db.connect(config)) {
      E2dbTable<User> users = db.table(User.class);
      users.insert(new User(1, "ann@example.org", true));
      Property<User, String> email =
          converted(new Reference<>("email", "getEmail()Ljava/lang/String;", User::getEmail));
      Property<User, Boolean> active =
          converted(new Reference<>("isActive", "isActive()Z", User::isActive));
      assertEquals(1, users.findOne(email, "ann@example.org").orElseThrow().getId());
      assertEquals(1, users.find(active, true).size());
      assertEquals(1, users.find(User::isActive, true).size());
      assertEquals(List.of("email"), users.where(Filter.eq(email, "")).explain().indexes());
    }
  }

  @Test
  void aLambdaThatHoldsSomethingElseIsNoField() {
    File file = new File("email");
    E2dbException refusal =
        assertThrows(E2dbException.class, () -> Filter.eq((User row) -> file.getName(), ""));
    assertEquals(Reason.BAD_QUERY, refusal.reason());
  }
}
