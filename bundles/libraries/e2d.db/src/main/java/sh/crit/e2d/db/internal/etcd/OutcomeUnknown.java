package sh.crit.e2d.db.internal.etcd;

import io.grpc.StatusRuntimeException;
import java.util.Optional;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.transport.GrpcStatusText;

/**
 * Thrown when a write may have been applied, or may still be. There was no response, or the
 * response does not show the outcome.
 */
public final class OutcomeUnknown extends Exception {
  private static final long serialVersionUID = 1L;

  private final E2dbException refusal;

  OutcomeUnknown(StatusRuntimeException failure) {
    super(GrpcStatusText.of(failure.getStatus()), failure);
    this.refusal = CallFailures.refusal(failure).orElse(null);
  }

  /**
   * Returns the exception to throw if the write was not applied. Empty if there was no response, in
   * which case the write may still be applied.
   */
  public Optional<E2dbException> refusal() {
    return Optional.ofNullable(refusal);
  }
}
