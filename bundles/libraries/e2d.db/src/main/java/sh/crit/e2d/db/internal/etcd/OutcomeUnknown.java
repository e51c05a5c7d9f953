package sh.crit.e2d.db.internal.etcd;

import io.grpc.StatusRuntimeException;
import java.util.Optional;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.transport.GrpcStatusText;

/**
 * A write that may have been applied, or may still be. It had no answer, or one that leaves this
 * open.
 */
public final class OutcomeUnknown extends Exception {
  private static final long serialVersionUID = 1L;

  private final E2dbException refusal;

  OutcomeUnknown(StatusRuntimeException failure) {
    super(GrpcStatusText.of(failure.getStatus()), failure);
    this.refusal = CallFailures.refusal(failure).orElse(null);
  }

  /**
   * Returns the exception to throw if the write was not applied. Empty if there was no answer: then
   * it may still be applied.
   */
  public Optional<E2dbException> refusal() {
    return Optional.ofNullable(refusal);
  }
}
