package sh.crit.e2d.discovery.aws.internal;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sets the system properties that the SDK reads instead of these environment variables, until it is
 * closed.
 */
final class Properties implements AutoCloseable {
  private final Map<String, String> before = new TreeMap<>();

  /** Hides this machine's own credentials. */
  Properties(Path empty) {
    set("aws.sharedCredentialsFile", empty.resolve("no-credentials").toString());
    set("aws.configFile", empty.resolve("no-config").toString());
  }

  void set(String key, String value) {
    String previous = System.setProperty(key, value);
    before.putIfAbsent(key, previous == null ? "" : previous);
  }

  @Override
  public void close() {
    before.forEach((key, value) -> {
      if (value.isEmpty()) {
        System.clearProperty(key);
      } else {
        System.setProperty(key, value);
      }
    });
  }
}
