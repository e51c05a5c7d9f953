package sh.crit.e2d.itests.appliance;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The client of {@code itests/lib/client.sh}. Each line of its input names the period that has just
 * ended, and is answered with one line of figures. After a period named "-" the lock is not read,
 * because that may take long on an unhealthy member.
 */
public final class MaintenanceBench {
  private MaintenanceBench() {}

  /** Takes the file to write to, the megabytes to fill in, and the members' client URLs. */
  public static void main(String[] arguments) throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Writer out = Files.newBufferedWriter(Path.of(arguments[0]));
        Application client = new Application(List.of(arguments).subList(2, arguments.length))) {
      int megabytes = Integer.parseInt(arguments[1]);
      client.fill(megabytes, megabytes / 10);
      client.start(Duration.ofSeconds(3));
      out.append(Disturbance.HEADING).append("  lock\n").flush();
      for (String name = in.readLine(); name != null; name = in.readLine()) {
        String figures = client.endPeriod().line(name);
        String lock = name.equals("-") ? "-" : client.holdsLock() ? "held" : "LOST";
        out.append(figures + "  " + lock + "\n").flush();
      }
    }
  }
}
