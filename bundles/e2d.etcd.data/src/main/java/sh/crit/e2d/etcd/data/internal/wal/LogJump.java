package sh.crit.e2d.etcd.data.internal.wal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import sh.crit.e2d.common.files.DurableFile;

/**
 * Makes a write-ahead log continue at a higher index, as if the member had received a snapshot from
 * a leader. The database must already have that index, and etcd must not be running.
 *
 * @param snapshot the file of a Raft snapshot with the current members
 */
public record LogJump(LogEnd end, Path snapshot) {
  /**
   * Durably moves the log to the target's index and term. After a crash, the log has either all of
   * the new records or none.
   *
   * @param requests the requests to append as committed entries after the target's index
   */
  public void to(LogSnapshot target, List<byte[]> requests)
      throws IOException, MalformedMessageException {
    byte[] members = copySnapshot(target);
    RollingCrc crc = new RollingCrc();
    crc.set(end.crc());
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    byte[] noted =
        new MessageBuilder()
            .number(1, target.index())
            .number(2, target.term())
            .bytes(3, members)
            .build();
    frames.writeBytes(StateAppender.frame(crc, RecordHeader.SNAPSHOT, noted));
    long index = target.index();
    for (byte[] request : requests) {
      byte[] entry = RequestAppender.entry(target.term(), ++index, request);
      frames.writeBytes(StateAppender.frame(crc, RecordHeader.ENTRY, entry));
    }
    HardState state = end.state().committedUpTo(index, target.term());
    frames.writeBytes(StateAppender.frame(crc, RecordHeader.STATE, state.bytes()));
    if (end.torn()) {
      new TornRecord(end).cut();
    }
    new StateAppender(end, frames.toByteArray()).append();
  }

  /**
   * Writes a copy of the snapshot file with the target's index and term. Returns the encoded
   * members, from the snapshot's protobuf message {@code Metadata{1: members, 2: index, 3: term}}.
   */
  private byte[] copySnapshot(LogSnapshot target) throws IOException, MalformedMessageException {
    MessageFields previous =
        new MessageFields(new MessageFields(Files.readAllBytes(snapshot)).bytes(2));
    byte[] members = new MessageFields(previous.bytes(2)).bytes(1);
    byte[] metadata =
        new MessageBuilder()
            .bytes(1, members)
            .number(2, target.index())
            .number(3, target.term())
            .build();
    byte[] data = new MessageBuilder().bytes(1, previous.bytes(1)).bytes(2, metadata).build();
    CRC32C crc = new CRC32C();
    crc.update(data);
    Path copy = snapshot.resolveSibling(SnapshotFile.name(target));
    Files.deleteIfExists(copy);
    DurableFile.create(copy, new MessageBuilder().number(1, crc.getValue()).bytes(2, data).build());
    DurableFile.sync(copy.getParent());
    return members;
  }
}
