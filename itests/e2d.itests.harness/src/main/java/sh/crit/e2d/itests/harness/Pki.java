package sh.crit.e2d.itests.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A directory with the files that {@code e2d certs init} makes. */
public record Pki(Path dir) {
  /** Runs that command of the appliance under test, with further flags. */
  public static Pki create(Path dir, String... flags) {
    List<String> line = new ArrayList<>(List.of(Distribution.bin("e2d"), "certs", "init"));
    line.addAll(List.of("--dir", dir.toString()));
    line.addAll(List.of(flags));
    Commands.attempt(line).orFail();
    return new Pki(dir);
  }

  public Path file(String name) {
    return dir.resolve(name);
  }

  /** Returns the configuration lines of a node that issues its own certificates. */
  public String settings() {
    return "caCert: %s%ncaKey: %s%n".formatted(file("ca.crt"), file("ca.key"));
  }

  public Access access() {
    return Access.certified(dir);
  }

  /** Runs etcdctl against a node, with the client certificate. */
  public Commands.Result etcdctl(Node node, String... arguments) {
    List<String> flags = new ArrayList<>(List.of("--cacert=" + file("ca.crt")));
    flags.addAll(List.of("--cert=" + file("client.crt"), "--key=" + file("client.key")));
    flags.addAll(List.of(arguments));
    return node.etcdctl(node.clientUrl("https"), flags);
  }
}
