package sh.crit.e2d.db.internal.etcd;

import io.grpc.StatusException;
import sh.crit.e2d.transport.GrpcStatusText;

/** Thrown when a gRPC stream to an etcd member has failed, but another member may work. */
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

  /** Whether the member was only too slow to respond, so that a longer timeout might help. */
  public boolean isSilence() {
    return silence;
  }
}
