package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.GetOption;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.client.internal.StreamedCall;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;

/**
 * A lease whose revocation produces exactly the changes of a revision. Range deletions cannot
 * always produce these changes, because the lease's keys may be interleaved with other keys.
 *
 * @param seconds the lease's granted TTL
 */
record EndedLease(long id, long seconds) {

  /**
   * Finds the lease whose revocation produces these changes, if there is one. The etcd must be in
   * the state just before the changes.
   */
  static Optional<EndedLease> of(List<Change> changes, UnaryCalls calls) throws E2dException {
    if (!areDeletionsInOrder(changes)) {
      return Optional.empty();
    }
    ByteString first = RevisionEncoder.string(changes.get(0).key());
    long lease =
        calls.get(first, GetOption.builder()).getKvs().stream().mapToLong(KeyValue::getLease).sum();
    return lease == 0 ? Optional.empty() : withTheseKeys(lease, changes, calls);
  }

  /**
   * Whether all changes are deletions in key order, which is how etcd deletes the keys of a lease.
   */
  private static boolean areDeletionsInOrder(List<Change> changes) {
    byte[] before = new byte[0];
    for (Change change : changes) {
      byte[] key = change.key().toArray();
      if (!(change instanceof Delete) || Arrays.compareUnsigned(before, key) >= 0) {
        return false;
      }
      before = key;
    }
    return true;
  }

  /**
   * Returns the lease if its keys are exactly the changed keys. Compares the sums of the keys'
   * hashes, because etcd lists a lease's keys in no fixed order.
   */
  private static Optional<EndedLease> withTheseKeys(
      long lease, List<Change> changes, UnaryCalls calls) throws E2dException {
    MessageDigest sha256 = Sha256.begin();
    long difference = 0;
    for (Change change : changes) {
      difference += ByteBuffer.wrap(sha256.digest(change.key().toArray())).getLong();
    }
    long seconds = 0;
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    try (StreamedCall call = calls.streamed(LeaseGrpc.getLeaseTimeToLiveMethod(), request)) {
      for (int tag = call.nextTag(); tag != 0; tag = call.nextTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case LeaseTimeToLiveResponse.GRANTEDTTL_FIELD_NUMBER ->
              seconds = call.read(CodedInputStream::readInt64);
          case LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER ->
              difference -=
                  ByteBuffer.wrap(sha256.digest(call.read(CodedInputStream::readByteArray)))
                      .getLong();
          default -> call.skip(tag);
        }
      }
    }
    return difference == 0 ? Optional.of(new EndedLease(lease, seconds)) : Optional.empty();
  }
}
