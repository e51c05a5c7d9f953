package sh.crit.e2d.launcher.internal.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.common.process.ProgramOutput;

/**
 * Finds the user who has logged in, whatever user this process runs as. The kernel keeps that
 * user's ID through sudo and su. Without a login session, as in a container, sudo's variable
 * counts.
 */
public final class LoginUser {
  private static final String UNSET = "4294967295";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_BYTES = 4096;

  private LoginUser() {}

  private static final class OfProcess {
    static final String NAME = of(read("/proc/self/loginuid").strip(), System.getenv());
  }

  /** Returns the login user of this process; empty if there is none. */
  public static String name() {
    return OfProcess.NAME;
  }

  static String of(String loginId, Map<String, String> environment) {
    if (loginId.isEmpty() || loginId.equals(UNSET)) {
      return environment.getOrDefault("SUDO_USER", environment.getOrDefault("DOAS_USER", ""));
    }
    return find(read("/etc/passwd"), loginId).or(() -> find(ask(loginId), loginId)).orElse(loginId);
  }

  private static Optional<String> find(String accounts, String id) {
    return accounts
        .lines()
        .map(line -> line.split(":", 4))
        .filter(fields -> fields.length == 4 && fields[2].equals(id))
        .map(fields -> fields[0])
        .findFirst();
  }

  /** Asks the name service, which also knows the users of a directory such as LDAP. */
  private static String ask(String id) {
    try {
      return ProgramOutput.of(
              new ProcessBuilder("getent", "passwd", id).start(), TIMEOUT, MAX_BYTES)
          .text();
    } catch (IOException e) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  private static String read(String file) {
    try {
      return new String(Files.readAllBytes(Path.of(file)), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }
}
