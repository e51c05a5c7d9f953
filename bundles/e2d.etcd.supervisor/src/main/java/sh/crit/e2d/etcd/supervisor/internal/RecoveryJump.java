package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.etcd.data.internal.EtcdDataDirectory;
import sh.crit.e2d.etcd.data.internal.IndexRaiser;
import sh.crit.e2d.etcd.data.internal.wal.LogSnapshot;
import sh.crit.e2d.etcd.data.internal.wal.SnapshotFile;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.tls.PrivatePortKeys;
import sh.crit.e2d.etcd.proxy.internal.PrivatePort;
import sh.crit.e2d.etcd.restore.internal.writer.PendingRecovery;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.RestoreTime;

/**
 * Applies a {@link PendingRecovery} before etcd starts. This bumps the revision of a member that
 * continues alone, so that it exceeds any revision that clients have seen. The last Raft log
 * entries must be applied with their original revisions before that, so etcd first runs alone on a
 * private port.
 */
record RecoveryJump(NodeFiles files, UpgradeSnapshot snapshots) {
  private static final Logger LOGGER = LoggerFactory.getLogger(RecoveryJump.class);

  /**
   * How often etcd is run to get a snapshot. One run may not suffice: an etcd that is stopped right
   * after its start may not have recorded its snapshot in the WAL.
   */
  private static final int ATTEMPTS = 3;

  /**
   * Applies the pending recovery, if any. If a crash has interrupted a recovery after the other
   * members were removed, an ordinary restart finishes it too.
   */
  void before(EtcdBinary binary, EtcdLaunch launch) throws E2dException, IOException {
    if (!Files.exists(files.pendingRecovery())) {
      return;
    }
    try {
      IndexRaiser member = new IndexRaiser(files.member());
      boolean halfDone = member.isHalfDone() && Files.exists(files.recoveredRevision());
      if (halfDone
          || ((launch.mode() == EtcdLaunch.Mode.RECOVER || isAlone())
              && settle(binary, launch, member.term()))) {
        PendingRecovery.read(files)
            .apply(files, new RestoreTime(System.currentTimeMillis()), launch.readOnly());
        LOGGER.info("bumped the recovered member's revision above any that clients have seen");
      }
      Files.delete(files.pendingRecovery());
      DurableFile.sync(files.member());
    } catch (CorruptDataException e) {
      throw new IOException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the recovery was interrupted", e);
    }
  }

  /**
   * Stops this etcd if it is left over from a recovery whose e2d process was killed, and returns
   * whether it was stopped. If it kept running, other members could join it before the revision is
   * bumped.
   */
  static boolean endsLeftover(NodeFiles files, ProcessHandle etcd) {
    if (!Files.exists(files.pendingRecovery())
        || !ProcessInfo.of(etcd).commandLine().contains(UpgradeSnapshot.EAGER)) {
      return false;
    }
    LOGGER.info("stopping the etcd of a recovery that was interrupted");
    try {
      return ChildProcess.found(etcd).end(ChildProcess.KILL_TIMEOUT, ChildProcess.KILL_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean isAlone() {
    DataDescriptor data = new EtcdDataDirectory(files, Clock.systemUTC()).inspect();
    return data.members().stream()
        .filter(member -> !member.learner())
        .map(Member::id)
        .toList()
        .equals(List.of(data.memberId()));
  }

  /**
   * Runs etcd until it has written a snapshot in a later term than {@code term}, which therefore
   * covers the whole Raft log. Returns false if that fails; the regular start that follows then
   * reports the cause.
   */
  private boolean settle(EtcdBinary binary, EtcdLaunch launch, long term)
      throws E2dException, CorruptDataException, InterruptedException {
    String later = SnapshotFile.name(new LogSnapshot(0, term + 1));
    PrivatePortKeys keys = new PrivatePortKeys(files.readOnly());
    String problem = "etcd wrote no snapshot";
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        snapshots.make(
            binary,
            launch,
            line -> PrivatePort.arguments(line, keys),
            file -> file.getFileName().toString().compareTo(later) > 0);
        if (new IndexRaiser(files.member()).hasSnapshotAfter(term)) {
          return true;
        }
      } catch (IOException e) {
        problem = FileErrors.reason(e);
      }
    }
    LOGGER.warn("the recovery cannot raise the revision, so restart all clients: {}", problem);
    return false;
  }
}
