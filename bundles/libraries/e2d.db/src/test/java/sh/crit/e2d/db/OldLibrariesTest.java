package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.testing.LoggedWarnings;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Applications whose libraries lack a class that e2db needs. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
class OldLibrariesTest {
  private static final String GRPC = "gRPC (io.grpc:grpc-bom) 1.70.0 or later";

  record Parcel(@Id String name) {}

  @Test
  void connectRefusesAnOldJackson(RealEtcd etcd) throws Exception {
    load(OldJacksonApplication.class, ".StreamReadConstraints").accept(etcd.clientUrl);
  }

  @Test
  void tablesWorkWithAnOldGrpcAndStreamsNameIt(RealEtcd etcd) throws Exception {
    load(OldGrpcApplication.class, ".BlockingClientCall").accept(etcd.clientUrl);
  }

  /** Cannot connect. */
  public static final class OldJacksonApplication implements Consumer<String> {
    @Override
    public void accept(String url) {
      E2dbConfig config = E2dbConfig.of(url);
      E2dbException refusal = assertThrows(E2dbException.class, () -> E2db.connect(config));
      assertEquals(E2dbException.Reason.BAD_CONFIGURATION, refusal.reason());
      assertMentions("jackson-core) 2.16.0 or later", refusal);
    }
  }

  /** Can use tables only. */
  public static final class OldGrpcApplication implements Consumer<String> {
    @Override
    public void accept(String url) {
      E2dbConfig config = E2dbConfig.of(url).withNamespace("old-grpc");
      assertMentions(GRPC, LoggedWarnings.of(() -> E2db.connect(config).close()));
      try (E2db db = E2db.connect(config)) {
        E2dbTable<Parcel> parcels = db.table(Parcel.class);
        assertEquals(List.of(parcels.insert(new Parcel("a"))), parcels.all());
        try (Watch<Parcel> watch = parcels.query().watch(db.revision())) {
          assertMentions(
              GRPC, assertThrows(E2dbException.class, () -> watch.next(Duration.ofMinutes(1))));
        }
        HeldLock lock =
            db.locks(Duration.ofSeconds(4)).acquire("a", Duration.ofMinutes(1)).orElseThrow();
        CompletableFuture<String> loss = new CompletableFuture<>();
        lock.onLoss(loss::complete);
        assertMentions(GRPC, loss.orTimeout(1, TimeUnit.MINUTES).join());
      }
    }
  }

  private static void assertMentions(String expected, Object actual) {
    assertTrue(actual.toString().contains(expected), actual::toString);
  }

  @SuppressWarnings("unchecked")
  private static Consumer<String> load(Class<?> application, String hidden)
      throws ReflectiveOperationException {
    return (Consumer<String>)
        new HidingLoader(hidden).loadClass(application.getName()).getConstructor().newInstance();
  }

  /** Loads e2db again, and hides one class from it. */
  private static final class HidingLoader extends ClassLoader {
    private final String hidden;

    HidingLoader(String hidden) {
      super(OldLibrariesTest.class.getClassLoader());
      this.hidden = hidden;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (name.endsWith(hidden)) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith("sh.crit.e2d.db.") || findLoadedClass(name) != null) {
        return super.loadClass(name, resolve);
      }
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] code = in.readAllBytes();
        return defineClass(name, code, 0, code.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
