package sh.crit.e2d.db.internal.etcd;

import io.grpc.StatusRuntimeException;
import java.util.Optional;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.transport.GrpcStatusText;

/**
 * Thrown when a write may have been applied, or may still be applied later. Either etcd did not
 * respond, or its response does not show the outcome.
 */
public final class OutcomeUnknown extends Exception {
  private static final long serialVersionUID = 1L;

  private final E2dbException refusal;

  OutcomeUnknown(StatusRuntimeException failure) {
    super(GrpcStatusText.of(failure.getStatus()), failure);
    this.refusal = CallFailures.refusal(failure).orElse(null);
  }

  /**
   * Returns the exception to throw if the write turns out not to have been applied. Empty if etcd
   * did not respond, in which case the write may still be applied later.
   */
  public Optional<E2dbException> refusal() {
    return Optional.ofNullable(refusal);
  }
}
