package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.data.internal.SliceReader;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Reads data for comparing members: stored key changes (records) from the local member's database
 * file, and single keys from any member.
 */
final class RecordsClient implements EtcdRecords {
  private static final String OPERATION = "etcd.compare";

  private final ChannelPool channels;
  private final Path database;

  RecordsClient(ChannelPool channels, Path database) {
    this.channels = channels;
    this.database = database;
  }

  @Override
  public Slice slice(Position from, Position to, long mostRecords, long mostBytes)
      throws E2dException {
    try {
      return new SliceReader(database, to, mostRecords, mostBytes).read(from);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          OPERATION,
          database.toString(),
          FileErrors.fileAndReason(e),
          e);
    }
  }

  @Override
  public String served(String endpoint, long clusterId, long memberId, KeyAt key, Duration deadline)
      throws E2dException {
    GetOption local =
        GetOption.builder().withSerializable(true).withRevision(key.revision()).build();
    GetResponse answer =
        calls(endpoint, deadline).read(ByteSequence.from(key.name().toArray()), local);
    if (answer.getHeader().getClusterId() != clusterId
        || answer.getHeader().getMemberId() != memberId) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED, OPERATION, endpoint, endpoint + " is another member");
    }
    MessageDigest digest = Sha256.begin();
    for (KeyValue found : answer.getKvs()) {
      digest.update(
          ByteBuffer.allocate(5 * Long.BYTES)
              .putLong(found.getCreateRevision())
              .putLong(found.getModRevision())
              .putLong(found.getVersion())
              .putLong(found.getLease())
              .putLong(found.getKey().size())
              .flip());
      digest.update(found.getKey().getBytes());
      digest.update(found.getValue().getBytes());
    }
    return Sha256.hex(digest.digest());
  }

  @Override
  public List<KeyAt> changed(String endpoint, long first, long last, Duration deadline)
      throws E2dException {
    GetOption within =
        GetOption.builder()
            .withRange(MemberCalls.EVERYTHING)
            .withSerializable(true)
            .withKeysOnly(true)
            .withMinModRevision(first)
            .withMaxModRevision(last)
            .withLimit(Slice.MOST_KEYS)
            .build();
    return calls(endpoint, deadline).read(MemberCalls.EVERYTHING, within).getKvs().stream()
        .map(found -> new KeyAt(Bytes.of(found.getKey().getBytes()), found.getModRevision()))
        .toList();
  }

  private MemberCalls calls(String endpoint, Duration deadline) {
    return new MemberCalls(OPERATION, endpoint, channels, Deadline.after(deadline));
  }
}
