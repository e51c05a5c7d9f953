package sh.crit.e2d.snapshot.internal.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.stubs.EtcdRestoreStub;

/** Records its calls and the restored bytes. */
public final class FakeRestore implements EtcdRestoreStub {
  public final List<Request> orders = new ArrayList<>();
  public final List<byte[]> databases = new ArrayList<>();
  public boolean fails;
  public int running;

  /** Whether a restore leaves a database, which an export needs. */
  public boolean writesDatabase;

  @Override
  public void restore(Request order) throws E2dException {
    look(order.database());
    orders.add(order);
    try {
      Files.createDirectories(order.into().resolve("member"));
      if (writesDatabase) {
        Files.copy(
            order.database(),
            Files.createDirectories(order.into().resolve("member/snap")).resolve("db"));
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void adopt(Path prepared) {
    throw new AssertionError("nothing of this node is touched");
  }

  @Override
  public TemporaryEtcd temporary(Path database, boolean hashed, Path workDir) throws E2dException {
    look(database);
    running++;
    return new TemporaryEtcd() {
      @Override
      public String endpoint() {
        return FakeEtcd.ENDPOINT;
      }

      @Override
      public void close() {
        running--;
      }
    };
  }

  private void look(Path database) throws E2dException {
    assertFalse(Files.notExists(database), "the database is there");
    if (fails) {
      throw new E2dException(
          ErrorCode.ETCD_MISSING, "restore", "etcdutl", "there is no etcdutl beside etcd");
    }
    try {
      databases.add(Files.readAllBytes(database));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
