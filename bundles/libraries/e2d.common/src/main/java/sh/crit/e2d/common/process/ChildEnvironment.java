package sh.crit.e2d.common.process;

import java.io.File;
import java.util.Set;

/**
 * The environment variables that etcd and its tools inherit from e2d.
 *
 * <p>This is an allowlist for three reasons. etcd treats every {@code ETCD_*} variable as a flag.
 * The variables that hold cloud credentials are too many to list. With {@code NOTIFY_SOCKET}, etcd
 * would notify the service manager that e2d is ready.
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
          // etcd 3.4 does not start on arm64 without this variable.
          "ETCD_UNSUPPORTED_ARCH",
          "SSL_CERT_FILE",
          "SSL_CERT_DIR");

  private ChildEnvironment() {}

  /**
   * Removes the variables that are not on the allowlist from a child's environment. Also connects
   * its standard input to /dev/null, because a pipe from e2d would break when e2d dies.
   */
  public static void isolate(ProcessBuilder builder) {
    builder.environment().keySet().retainAll(PASSED_ON);
    builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
  }
}
