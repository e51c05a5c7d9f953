package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.function.UnaryOperator;
import sh.crit.e2d.internal.etcd.client.EtcdLock;

/** Builds the transactions that take and renew a lock. */
final class LockRequest {
  /**
   * The lock's key. It is below {@code /_e2d/}, the prefix for volatile keys that a restore clears.
   */
  static final ByteSequence KEY = ByteSequence.from(EtcdLock.KEY, UTF_8);

  private LockRequest() {}

  /**
   * Takes the lock if it is free; otherwise reads the lock's key.
   *
   * @param modified the mod revision of an existing key that no node holds; 0 if there is no key
   */
  static UnaryOperator<Txn> take(long modified, String claim, long lease) {
    return txn ->
        txn.If(new Cmp(KEY, Cmp.Op.EQUAL, CmpTarget.modRevision(modified)))
            .Then(put(claim, lease))
            .Else(Op.get(KEY, GetOption.DEFAULT));
  }

  /**
   * Attaches the lock's key to a new lease, unless the key has been deleted or recreated.
   *
   * @param created the revision at which the key was created
   */
  static UnaryOperator<Txn> keep(long created, String claim, long lease) {
    return txn ->
        txn.If(new Cmp(KEY, Cmp.Op.EQUAL, CmpTarget.createRevision(created)))
            .Then(put(claim, lease));
  }

  private static Op put(String claim, long lease) {
    return Op.put(
        KEY, ByteSequence.from(claim, UTF_8), PutOption.builder().withLeaseId(lease).build());
  }
}
