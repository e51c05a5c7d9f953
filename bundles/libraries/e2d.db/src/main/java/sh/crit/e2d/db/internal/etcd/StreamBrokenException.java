package sh.crit.e2d.db.internal.etcd;

import io.grpc.StatusException;
import sh.crit.e2d.transport.GrpcStatusText;

/** Thrown when a stream has ended for a reason that may only concern this member. */
public final class StreamBrokenException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean silence;

  StreamBrokenException(StatusException failure) {
    super(GrpcStatusText.of(failure.getStatus()), failure);
    this.silence = false;
  }

  public StreamBrokenException(String what) {
    this(what, false);
  }

  StreamBrokenException(String what, boolean silence) {
    super(what);
    this.silence = silence;
  }

  /** Whether the member did not respond for too long, but might have responded later. */
  public boolean isSilence() {
    return silence;
  }
}
