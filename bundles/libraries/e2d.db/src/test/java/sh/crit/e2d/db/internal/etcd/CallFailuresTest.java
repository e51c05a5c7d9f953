package sh.crit.e2d.db.internal.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CallFailuresTest {
  @Test
  void aCallWithoutAConnectionWasNotSent() {
    Map.of(
            new ConnectException("Connection refused"), true,
            new NoRouteToHostException("No route to host"), true,
            new UnknownHostException("nowhere"), true,
            new IOException("Connection reset by peer"), false)
        .forEach((cause, unsent) ->
            assertEquals(
                unsent,
                CallFailures.unsent(
                    Status.UNAVAILABLE
                        .withCause(new IllegalStateException("no channel", cause))
                        .asRuntimeException()),
                cause::toString));
  }
}
