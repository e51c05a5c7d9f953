package sh.crit.e2d.db.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives tests a real etcd, which is started once for all of them and ends with them. A test takes
 * an {@code E2db} or an {@code E2dbConfig} as parameter. Each test has a namespace of its own,
 * which its {@code @BeforeEach} methods share; {@code @BeforeAll} methods have another one.
 *
 * <pre>{@code
 * @WithEtcd
 * class UsersTest {
 *   @Test
 *   void findsByCity(E2db db) {
 *     E2dbTable<User> users = db.table(User.class);
 *   }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(EtcdParameters.class)
public @interface WithEtcd {}
