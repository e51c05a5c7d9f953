package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.etcd.data.internal.IndexRaiser;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.RestoreTime;

/**
 * The changes that a recovery from lost quorum must make to the surviving member's data. They are
 * saved in a file, so that they survive a crash.
 */
public record PendingRecovery(LastSessions sessions, Optional<Bytes> login) {
  public void save(NodeFiles files) throws IOException {
    HexFormat hex = HexFormat.of();
    Files.deleteIfExists(files.recoveredRevision());
    // Delete the restart file, with which e2d's launcher would start etcd on half-changed data.
    if (Files.deleteIfExists(files.etcdRestart())) {
      DurableFile.sync(files.home());
    }
    DurableFile.replace(
        files.pendingRecovery(),
        String.join(
            "\n",
            Long.toString(sessions.revision()),
            hex.formatHex(new KnownLeases(sessions.leases(), false, false).toBytes()),
            login.map(user -> hex.formatHex(user.toArray())).orElse(""),
            ""));
  }

  public static PendingRecovery read(NodeFiles files) throws IOException {
    HexFormat hex = HexFormat.of();
    List<String> lines = Files.readAllLines(files.pendingRecovery());
    try {
      return new PendingRecovery(
          new LastSessions(
              Long.parseLong(lines.get(0)), KnownLeases.of(hex.parseHex(lines.get(1))).leases()),
          Optional.of(lines.get(2))
              .filter(user -> !user.isEmpty())
              .map(hex::parseHex)
              .map(Bytes::of));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
      throw new IOException(files.pendingRecovery() + " is damaged", e);
    }
  }

  /**
   * Applies the changes. The member must be the only one, and must have applied its whole log. May
   * be called again after a crash.
   *
   * @param readOnly whether to leave the revision unchanged, because a standby uses the revision to
   *     detect writes by others
   */
  public void apply(NodeFiles files, RestoreTime time, boolean readOnly)
      throws IOException, CorruptDataException {
    IndexRaiser member = new IndexRaiser(files.member());
    long target =
        time.recoveredRevision(
            Math.max(sessions.revision(), Math.max(member.revision(), member.index())));
    if (Files.notExists(files.recoveredRevision())) {
      DurableFile.replace(files.recoveredRevision(), member.revision() + "\n" + target + "\n");
    }
    long reached = Long.parseLong(Files.readAllLines(files.recoveredRevision()).get(0));
    List<byte[]> requests = List.of();
    if (!readOnly) {
      requests = LockReleases.of(files.database(), sessions.after(reached));
      RevisionRaiser.raise(files.database(), target, 1);
      if (login.isPresent()) {
        UserRecords.admit(files.database(), login.get());
      }
    }
    member.raise(target, member.term() + RestoreTime.TERM_BUMP, requests);
  }
}
