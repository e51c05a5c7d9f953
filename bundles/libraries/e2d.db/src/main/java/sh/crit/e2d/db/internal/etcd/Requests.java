package sh.crit.e2d.db.internal.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Compare.CompareResult;
import io.etcd.jetcd.api.Compare.CompareTarget;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;

/** Builds the parts of transactions. */
public final class Requests {
  private Requests() {}

  /**
   * Builds the condition that the key has this mod revision, which is 0 if the key does not exist.
   */
  public static Compare changedAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.MOD)
        .setResult(CompareResult.EQUAL)
        .setModRevision(revision)
        .build();
  }

  /** Builds the condition that no key in the range was modified after the revision. */
  public static Compare unchangedSince(ByteString from, ByteString to, long revision) {
    return Compare.newBuilder()
        .setKey(from)
        .setRangeEnd(to)
        .setTarget(CompareTarget.MOD)
        .setResult(CompareResult.LESS)
        .setModRevision(revision + 1)
        .build();
  }

  /** Builds the condition that the key was not modified after the revision, or does not exist. */
  public static Compare unchangedSince(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.MOD)
        .setResult(CompareResult.LESS)
        .setModRevision(revision + 1)
        .build();
  }

  /** Builds the condition that the key exists and was created at the revision. */
  public static Compare createdAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.CREATE)
        .setResult(CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  /** Builds the condition that the key has the value. */
  public static Compare is(ByteString key, ByteString value) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.VALUE)
        .setResult(CompareResult.EQUAL)
        .setValue(value)
        .build();
  }

  /** Writes a key. */
  public static RequestOp put(ByteString key, ByteString value) {
    return put(key, value, 0);
  }

  /** Writes a key that is bound to a lease. */
  public static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  /** Deletes a key. */
  public static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  /** Reads a key. */
  public static RequestOp get(ByteString key) {
    return range(RangeRequest.newBuilder().setKey(key).build());
  }

  /** Reads a key without its value. */
  public static RequestOp getKeyOnly(ByteString key) {
    return range(RangeRequest.newBuilder().setKey(key).setKeysOnly(true).build());
  }

  /** Reads a range. */
  public static RequestOp range(RangeRequest range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  /** Nests a transaction. */
  public static RequestOp nested(TxnRequest.Builder inner) {
    return RequestOp.newBuilder().setRequestTxn(inner).build();
  }
}
