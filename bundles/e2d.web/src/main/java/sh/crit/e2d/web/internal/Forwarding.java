package sh.crit.e2d.web.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.model.HostPort;

/**
 * Builds the ssh or kubectl command that forwards a port of this node to the operator's computer.
 */
final class Forwarding {
  /** Matches the DNS name of a StatefulSet's pod: POD.SERVICE.NAMESPACE.svc. */
  private static final Pattern POD =
      Pattern.compile("([a-z0-9-]+)\\.[a-z0-9-]+\\.([a-z0-9-]+)\\.svc(\\..*)?");

  private Forwarding() {}

  static String command(HostPort local, String advertisedHost) {
    Matcher pod = POD.matcher(advertisedHost);
    if (pod.matches()) {
      return "kubectl -n %s port-forward pod/%s %d"
          .formatted(pod.group(2), pod.group(1), local.port());
    }
    return "ssh -N -L " + quoted(local.port() + ":" + local) + " " + sshHost(advertisedHost);
  }

  /**
   * Quotes an argument that contains an IPv6 address, because a shell treats the brackets as a glob
   * pattern.
   */
  private static String quoted(String word) {
    return word.contains("[") ? "'" + word + "'" : word;
  }

  /**
   * Returns the host for ssh. A node that advertises only loopback has no address for other
   * machines, so the machine's hostname is used.
   */
  private static String sshHost(String advertisedHost) {
    String host = advertisedHost;
    if (host.matches("|localhost|127\\..*|::1")) {
      try {
        host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
      } catch (IOException e) {
        host = "";
      }
    }
    return host.matches("\\w[\\w.:-]*") ? host : "THIS-MACHINE";
  }
}
