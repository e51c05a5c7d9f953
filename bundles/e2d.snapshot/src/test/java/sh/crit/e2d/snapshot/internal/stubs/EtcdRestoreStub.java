package sh.crit.e2d.snapshot.internal.stubs;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.DoubleConsumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.DatabaseWriter;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.etcd.restore.MemberRemains;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface EtcdRestoreStub extends EtcdRestore {
  @Override
  default TemporaryEtcd temporary(Path database, boolean hashed, Path workDir, Pace pace)
      throws E2dException {
    return temporary(database, hashed, workDir);
  }

  @Override
  default Optional<DatabaseWriter> writer(Path database, boolean gentle, DoubleConsumer progress)
      throws E2dException {
    return Optional.empty();
  }

  @Override
  default Optional<MemberRemains> remains() throws E2dException {
    throw new E2dException(
        ErrorCode.FAILED, "etcd.remains", "", "this provider cannot read the files of a member");
  }

  @Override
  default String storageVersion(Path database) throws E2dException {
    return "";
  }

  @Override
  default void requireSupported(String storageVersion) throws E2dException {}

  @Override
  default String lastVersion() {
    return "";
  }

  @Override
  default void keepVersion(Path prepared, String version) throws E2dException {}

  @Override
  default String loginName() {
    return "";
  }

  @Override
  default Optional<Bytes> login() throws E2dException {
    return Optional.empty();
  }

  @Override
  default void prepareRecovery(LastSessions sessions, Optional<Bytes> login) throws E2dException {}
}
