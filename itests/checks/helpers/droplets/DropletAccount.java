import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import sh.crit.e2d.testkit.cloud.FakeDigitalOcean;

/** Serves DigitalOcean's API at HOST PORT. Reads one command per line, and echoes it when done. */
final class DropletAccount {
  private DropletAccount() {}

  public static void main(String[] args) throws IOException {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Map<String, Map<String, Object>> droplets = new HashMap<>();
    try (var api =
        new FakeDigitalOcean(new InetSocketAddress(args[0], Integer.parseInt(args[1])))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
          case "create" -> droplets.put(words[1], api.add(words[1], words[2]));
          case "destroy" -> api.droplets.remove(droplets.remove(words[1]));
          case "status" -> api.status = Integer.parseInt(words[1]);
          case "token" -> {
            api.tokens.clear();
            api.tokens.put(words[1], Set.of(words[2].split(",", -1)));
          }
          default -> throw new IllegalArgumentException(line);
        }
        System.out.println(line);
      }
    }
  }
}
