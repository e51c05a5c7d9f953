package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.PutOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Builds the transaction that clears a prefix and writes a marker key below it, unless the marker
 * already has the desired value.
 *
 * <p>The condition is "equal" and the changes are in the else branch, because in etcd every
 * comparison with the value of a missing key fails, even "not equal". The ranges before and after
 * the marker are deleted separately, because etcd refuses to both delete and write a key in one
 * transaction.
 */
final class MarkRequest {
  private static final ByteSequence NEXT = ByteSequence.from(new byte[1]);

  private MarkRequest() {}

  /**
   * Builds the transaction. etcd reports it as succeeded if it had nothing to change.
   *
   * @param prefix the key to delete, with all keys below it: {@code /a} stands for {@code /a} and
   *     {@code /a/…}, not for {@code /ab} or {@code /a-b}
   * @throws E2dException BAD_USAGE when the marker is not below the prefix
   */
  static UnaryOperator<Txn> of(String prefix, String marker, String value) throws E2dException {
    String below = prefix.endsWith("/") ? prefix : prefix + "/";
    if (prefix.isEmpty() || !marker.startsWith(below) || marker.length() == below.length()) {
      throw new E2dException(
          ErrorCode.BAD_USAGE,
          "etcd.mark",
          marker,
          "the marker '" + marker + "' is not a key below '" + below + "'");
    }
    ByteSequence key = ByteSequence.from(marker, UTF_8);
    ByteSequence wanted = ByteSequence.from(value, UTF_8);
    // In ASCII, '0' follows '/', so this is the first key after all keys with the prefix.
    ByteSequence end = ByteSequence.from(below.substring(0, below.length() - 1) + "0", UTF_8);
    List<Op> changes = new ArrayList<>();
    changes.add(delete(ByteSequence.from(below, UTF_8), key));
    changes.add(delete(key.concat(NEXT), end));
    changes.add(Op.put(key, wanted, PutOption.DEFAULT));
    if (!prefix.equals(below)) {
      changes.add(Op.delete(ByteSequence.from(prefix, UTF_8), DeleteOption.DEFAULT));
    }
    return txn ->
        txn.If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.value(wanted)))
            .Else(changes.toArray(Op[]::new));
  }

  private static Op delete(ByteSequence from, ByteSequence end) {
    return Op.delete(from, DeleteOption.builder().withRange(end).build());
  }
}
