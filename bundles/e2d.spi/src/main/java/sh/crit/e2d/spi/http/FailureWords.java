package sh.crit.e2d.spi.http;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import sh.crit.e2d.common.process.JavaInstallation;

/** Describes failed connections for error messages. */
final class FailureWords {
  private FailureWords() {}

  /**
   * Returns a readable reason for a failure, even for the many JDK exceptions without a message.
   */
  static String of(Throwable failure) {
    for (Throwable e = failure; e != null; e = e.getCause()) {
      if (e instanceof UnresolvedAddressException || e instanceof UnknownHostException) {
        return "its host name cannot be resolved";
      }
      if (e instanceof ConnectException && e.getMessage() == null) {
        return "nothing answers there";
      }
    }
    String kind = failure.getClass().getSimpleName().replaceAll("Exception$", "");
    return JavaInstallation.explain(failure)
        .orElse(failure.getMessage() == null ? kind : Reply.line(failure.getMessage()));
  }
}
