package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.restore.MemberRemains;
import sh.crit.e2d.internal.files.NodeFiles;

/** The database of this node's member, or a copy to which its {@link Backlog} was applied. */
final class FileRemains implements MemberRemains {
  private final NodeFiles files;
  private final TemporaryEtcdRunner scratches;
  private final Backlog backlog;
  private final Optional<TemporaryEtcdHandle> copy;
  private final Path database;
  private final Applied applied;

  private FileRemains(
      NodeFiles files,
      TemporaryEtcdRunner scratches,
      Backlog backlog,
      Optional<TemporaryEtcdHandle> copy)
      throws IOException, E2dException {
    this.files = files;
    this.scratches = scratches;
    this.backlog = backlog;
    this.copy = copy;
    this.database = copy.map(temporary -> temporary.files().database()).orElse(files.database());
    this.applied = copy.isPresent() ? backlog.appliedIn(database) : backlog.applied();
  }

  static Optional<MemberRemains> open(NodeFiles files, TemporaryEtcdRunner scratches)
      throws E2dException {
    try {
      Optional<Backlog> backlog = Backlog.read(files.member());
      return backlog.isEmpty()
          ? Optional.empty()
          : Optional.of(new FileRemains(files, scratches, backlog.get(), Optional.empty()));
    } catch (IOException | CorruptDataException e) {
      throw unreadable(files, e);
    }
  }

  @Override
  public Applied applied() {
    return applied;
  }

  @Override
  public RecordReader records() {
    return new RecordReader(database);
  }

  @Override
  public long grantedTtl(long lease) throws E2dException {
    return records().grantedTtl(lease);
  }

  @Override
  public EtcdContent.Snapshot snapshot() throws E2dException {
    try {
      return new FileSnapshot(database);
    } catch (IOException | CorruptDataException e) {
      throw unreadable(files, e);
    }
  }

  @Override
  public Optional<MemberRemains> completed(Path directory) throws E2dException {
    try {
      if (copy.isPresent() || !backlog.hasRequests()) {
        return Optional.empty();
      }
      TemporaryEtcdHandle temporary = scratches.apply(database, backlog, directory);
      try {
        return Optional.of(new FileRemains(files, scratches, backlog, Optional.of(temporary)));
      } catch (IOException | E2dException e) {
        temporary.close();
        throw e;
      }
    } catch (IOException | CorruptDataException e) {
      throw unreadable(files, e);
    }
  }

  private static E2dException unreadable(NodeFiles files, Exception cause) {
    return new E2dException(
        Thread.currentThread().isInterrupted() ? ErrorCode.CANCELLED : ErrorCode.STORAGE_UNUSABLE,
        "etcd.remains",
        files.member().toString(),
        "the member's data cannot be read: "
            + (cause instanceof IOException io ? FileErrors.fileAndReason(io) : cause.getMessage()),
        cause);
  }

  @Override
  public void close() {
    copy.ifPresent(TemporaryEtcdHandle::close);
  }
}
