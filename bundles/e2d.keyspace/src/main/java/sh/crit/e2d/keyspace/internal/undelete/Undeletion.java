package sh.crit.e2d.keyspace.internal.undelete;

import java.io.IOException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.Order;
import sh.crit.e2d.files.FileErrors;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.keys.KeyText;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.spi.etcd.Bytes;

/** An order for one cluster, with the keys that it is about. */
record Undeletion(long clusterId, Order.Undelete typed, KeySelection selection) {
  static final String OPERATION = "order.undelete";

  static Undeletion of(long clusterId, Order.Undelete typed) throws E2dException {
    KeySelection selection =
        KeySelection.parse(
            typed.key(), typed.prefix(), typed.namespace(), typed.resource(), typed.all());
    if (KeyRole.of(selection.commonPrefix()) == KeyRole.BOOKKEEPING) {
      throw refused("e2d and the API server keep these keys for themselves; they never come back");
    }
    return new Undeletion(clusterId, typed, selection);
  }

  static E2dException refused(String why) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, OPERATION, "", why);
  }

  static E2dException failed(IOException e) {
    ErrorCode code =
        Thread.currentThread().isInterrupted() ? ErrorCode.CANCELLED : ErrorCode.STORAGE_UNUSABLE;
    return new E2dException(code, OPERATION, "", FileErrors.fileAndReason(e), e);
  }

  boolean selects(Bytes key) {
    return selection.matches(key) && KeyRole.of(key) != KeyRole.BOOKKEEPING;
  }

  /** Whether a selected key is the namespace or the definition that the order names. */
  boolean isItsContainer(Bytes key) {
    KeyRole role = KeyRole.of(key);
    return (role == KeyRole.NAMESPACE && !typed.namespace().isEmpty())
        || (role == KeyRole.DEFINITION
            && KubernetesKey.of(key).orElseThrow().name().equals(typed.resource()));
  }

  boolean isOfOneResource() {
    Bytes prefix = selection.commonPrefix();
    return !typed.resource().isEmpty()
        || KubernetesKey.of(prefix)
            .or(() -> KubernetesKey.ofPrefix(prefix))
            .or(() -> KubernetesKey.ofPrefix(KeyText.parse(KeyText.of(prefix) + "/")))
            .isPresent();
  }

  /** Whether it is about all keys of another selection. */
  boolean covers(KeySelection other) {
    return other.equals(selection) || selection.matches(other.commonPrefix());
  }
}
