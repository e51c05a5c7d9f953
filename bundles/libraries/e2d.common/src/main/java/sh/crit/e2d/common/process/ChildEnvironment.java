package sh.crit.e2d.common.process;

import java.io.File;
import java.util.Set;

/**
 * The environment variables that etcd and its tools inherit from e2d.
 *
 * <p>This is an allowlist, not a denylist: etcd treats every {@code ETCD_*} variable as a flag,
 * e2d's environment has cloud credentials that nobody can list completely, and with {@code
 * NOTIFY_SOCKET} etcd would report e2d as ready to the service manager.
 */
public final class ChildEnvironment {
  private static final Set<String> PASSED_ON =
      Set.of(
          "PATH",
          "HOME",
          "USER",
          "LOGNAME",
          "LANG",
          "LC_ALL",
          "TZ",
          "TMPDIR",
          "GOMAXPROCS",
          "GOGC",
          "GOMEMLIMIT",
          "GODEBUG",
          "GOTRACEBACK",
          // etcd 3.4 does not start on arm64 without it.
          "ETCD_UNSUPPORTED_ARCH",
          "SSL_CERT_FILE",
          "SSL_CERT_DIR");

  private ChildEnvironment() {}

  /**
   * Removes all other variables from a child's environment, and gives the child an empty standard
   * input: a pipe from e2d would break when e2d dies.
   */
  public static void isolate(ProcessBuilder builder) {
    builder.environment().keySet().retainAll(PASSED_ON);
    builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
  }
}
