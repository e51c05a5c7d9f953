package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.kv.GetResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Applies a batch of the primary cluster's revisions to a standby, usually in one transaction. The
 * standby stores its role and its position, which is the last revision applied from the primary.
 * Each transaction requires both to be unchanged, and ends by writing the position.
 *
 * <p>In two cases, earlier transactions delete some keys first. They keep the position, and record
 * that the next revision is partly applied. These deletions can be repeated after a failure, and by
 * several nodes at once.
 *
 * <ul>
 *   <li>The revision deletes very many keys that are interleaved with other keys, as when a large
 *       lease expires. One transaction would be a huge message between the members.
 *   <li>The revision deletes a key that sorts before e2d's own keys, and puts it again. In one
 *       transaction, etcd accepts that only if an open-ended range deletes the key, and that range
 *       would delete the role too.
 * </ul>
 *
 * @param role the revision at which the role was last written
 * @param listener receives the response to each transaction that was applied
 */
record MirrorStep(
    UnaryCalls calls, long role, Position before, Consumer<ChangeRequest.Answer> listener) {

  /** If a revision's deletions need a larger request, they are split into several transactions. */
  private static final int MAX_DELETING_BYTES = 2 << 20;

  private static final int PIECE_BYTES = 128 << 10;

  /**
   * Each transaction reads the leases of at most this many keys that it deletes, to find leases
   * that may be left without keys.
   */
  private static final int LEASES_READ = 8;

  static Position position(Revision revision) {
    return new Position(revision.number(), revision.observed().toEpochMilli());
  }

  /**
   * Applies revisions. A revision that is large, or changes a key twice, must be alone in its
   * batch.
   *
   * @return empty on success; the keys with the current role and position if the revisions were
   *     refused
   */
  Optional<GetResponse> apply(List<Revision> batch) throws E2dException {
    Position after = position(batch.get(batch.size() - 1));
    if (batch.size() > 1) {
      return together(batch, MirrorStep::isMirrored, after, RevisionEncoder.MAX_BYTES);
    }
    List<Change> changes = batch.get(0).changes();
    if (RevisionEncoder.isLarge(changes) && changes.stream().allMatch(Delete.class::isInstance)) {
      // Try a single transaction first. If an earlier attempt has already deleted some of the keys,
      // the transaction fails, because it requires the first key of each range to exist.
      return together(batch, MirrorStep::isMirrored, after, MAX_DELETING_BYTES).isEmpty()
          ? Optional.empty()
          : inPieces(changes, MirrorStep::isMirrored, after);
    }
    Map<Bytes, Boolean> renewed = renewedBeforeOwnKeys(changes);
    if (!renewed.isEmpty()) {
      Optional<GetResponse> refusal =
          inPieces(
              changes,
              change -> change instanceof Put && renewed.containsKey(change.key()),
              before);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    Predicate<Change> rest =
        change ->
            renewed.containsKey(change.key())
                ? change instanceof Put && renewed.get(change.key())
                : isMirrored(change);
    return together(batch, rest, after, RevisionEncoder.MAX_BYTES);
  }

  private static boolean isMirrored(Change change) {
    return !StandbyKeys.isOwn(change.key());
  }

  /**
   * Returns the keys that sort before e2d's own keys and are deleted and then put again. Each maps
   * to whether it exists after the last change.
   */
  private static Map<Bytes, Boolean> renewedBeforeOwnKeys(List<Change> changes) {
    Set<Bytes> awaited = new HashSet<>();
    if (changes.stream().anyMatch(Delete.class::isInstance)) {
      changes.stream()
          .filter(change -> change instanceof Put put && put.version() == 1 && isBeforeOwn(put))
          .forEach(put -> awaited.add(put.key()));
    }
    Map<Bytes, Boolean> renewed = new HashMap<>();
    for (Iterator<Change> rest = changes.iterator();
        !(awaited.isEmpty() && renewed.isEmpty()) && rest.hasNext(); ) {
      Change change = rest.next();
      boolean first = awaited.remove(change.key());
      if (first ? change instanceof Delete : renewed.containsKey(change.key())) {
        renewed.put(change.key(), change instanceof Put);
      }
    }
    return renewed;
  }

  private static boolean isBeforeOwn(Put put) {
    ByteString key = RevisionEncoder.string(put.key());
    return isMirrored(put) && RevisionEncoder.ORDER.compare(key, StandbyKeys.AFTER_OWN) < 0;
  }

  private Optional<GetResponse> together(
      List<Revision> batch, Predicate<Change> wanted, Position after, long limit)
      throws E2dException {
    ChangeRequest request = begin();
    long deletions = 0;
    for (Revision revision : batch) {
      RevisionEncoder encoder =
          new RevisionEncoder(revision.changes(), wanted, calls, request)
              .sparing(StandbyKeys.OWN_BEGINNINGS)
              .readingLeases((int) Math.max(0, LEASES_READ - deletions));
      if (!encoder.encode(limit)) {
        return Optional.of(calls.standbyKeys());
      }
      deletions += encoder.deletions();
    }
    return send(request, after);
  }

  /**
   * Deletes the key of each change that {@code wanted} accepts, whether the key exists or not. Uses
   * one operation per key, and as many transactions as needed.
   */
  private Optional<GetResponse> inPieces(
      List<Change> changes, Predicate<Change> wanted, Position after) throws E2dException {
    ChangeRequest request = begin();
    boolean empty = true;
    for (Change change : changes) {
      if (request.bytes() > PIECE_BYTES) {
        Optional<GetResponse> refusal = send(request, before);
        if (refusal.isPresent()) {
          return refusal;
        }
        request = begin();
        empty = true;
      }
      if (wanted.test(change)) {
        ByteString key = RevisionEncoder.string(change.key());
        if (empty) {
          request.then(RevisionEncoder.leaseOf(key));
        }
        request.then(
            RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)));
        empty = false;
      }
    }
    return send(request, after);
  }

  private ChangeRequest begin() {
    ChangeRequest request = new ChangeRequest();
    request.onlyIf(StandbyKeys.roleIs(role));
    request.onlyIf(StandbyKeys.positionIs(before));
    request.otherwise(RequestOp.newBuilder().setRequestRange(StandbyKeys.all()));
    return request;
  }

  private Optional<GetResponse> send(ChangeRequest request, Position position) throws E2dException {
    if (position.equals(before)) {
      request.then(StandbyKeys.begunAfter(before));
    }
    request.then(StandbyKeys.put(position));
    ChangeRequest.Answer answer = request.send(calls);
    if (!answer.succeeded()) {
      return Optional.of(
          new GetResponse(answer.reads().get(0).getResponseRange(), ByteSequence.EMPTY));
    }
    listener.accept(answer);
    return Optional.empty();
  }
}
