package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.Requests;

/**
 * Logs the reads that were made at one revision. After a reconnect they are repeated and compared,
 * because a restored cluster can have different data at the same revision. Not thread-safe.
 */
final class ReadLog {
  private final Etcd etcd;
  private final BooleanSupplier sameDescriptions;
  private final List<Logged> reads = new ArrayList<>();
  private int connection;

  /**
   * Creates the log entry for the latest read; may be null. The entry is created lazily, because
   * most operations read only once and never need it.
   */
  private Supplier<Logged> latest;

  /**
   * A logged read. The request is kept in serialized form, because a stream can read millions of
   * single keys.
   */
  private record Logged(ByteString request, long checksum) {}

  ReadLog(Etcd etcd, BooleanSupplier sameDescriptions) {
    this.sameDescriptions = sameDescriptions;
    this.etcd = etcd;
    this.connection = etcd.connection();
  }

  /** Adds a read, and verifies that no restore has changed the results of the earlier reads. */
  void add(long revision, List<RangeRequest> requests, List<RangeResponse> answers) {
    logLatest();
    latest = () -> logged(revision, requests, answers);
    if (!reads.isEmpty()) {
      verify();
    }
  }

  /**
   * Repeats all reads if the client has reconnected.
   *
   * @throws E2dbException COMPACTED if a restore has changed the result of a read
   */
  private void verify() {
    int current = etcd.connection();
    if (current != connection) {
      logLatest();
      if (!sameDescriptions.getAsBoolean()
          || !reads.stream().allMatch(read -> checksum(repeat(read)) == read.checksum())) {
        throw new E2dbException(
            Reason.COMPACTED, "", "etcd was restored while the rows were read; repeat the query");
      }
      connection = current;
    }
  }

  private void logLatest() {
    if (latest != null) {
      reads.add(latest.get());
      latest = null;
    }
  }

  private static Logged logged(
      long revision, List<RangeRequest> requests, List<RangeResponse> answers) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (RangeRequest request : requests) {
      txn.addSuccess(Requests.range(request.toBuilder().setRevision(revision).build()));
    }
    return new Logged(txn.build().toByteString(), checksum(answers));
  }

  private List<RangeResponse> repeat(Logged read) {
    try {
      return etcd.repeatable(TxnRequest.parseFrom(read.request())).getResponsesList().stream()
          .map(ResponseOp::getResponseRange)
          .toList();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long checksum(List<RangeResponse> answers) {
    long sum = 0;
    for (RangeResponse answer : answers) {
      sum = 31 * sum + answer.getCount() + RowChecksum.of(answer.getKvsList());
    }
    return sum;
  }
}
