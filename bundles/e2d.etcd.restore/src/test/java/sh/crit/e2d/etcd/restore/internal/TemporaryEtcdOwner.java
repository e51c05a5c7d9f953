package sh.crit.e2d.etcd.restore.internal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore.TemporaryEtcd;

/** An e2d process that is killed while its temporary etcd runs. */
public final class TemporaryEtcdOwner {
  static final String READY = "scratch-is-ready";

  private TemporaryEtcdOwner() {}

  /**
   * Starts a temporary etcd and waits to be killed.
   *
   * @param arguments data directory, database, work directory
   */
  public static void main(String[] arguments) throws Exception {
    try (EtcdRestorer restorer = RestoreBench.restorer(Path.of(arguments[0]));
        TemporaryEtcd temporary =
            restorer.temporary(Path.of(arguments[1]), true, Path.of(arguments[2]));
        FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
      out.write((READY + " " + temporary.endpoint() + "\n").getBytes(StandardCharsets.UTF_8));
      new CountDownLatch(1).await();
    }
  }
}
