package sh.crit.e2d.testkit.cloud;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A real S3 server in a process of its own. Who uses it has s3proxy on the class path. */
public final class RealS3 implements AutoCloseable {
  public static final String KEY = "AKIDTEST";
  public static final String SECRET = "not-to-be-seen-anywhere";

  /** For an appliance that uses it as Amazon's, or as DigitalOcean's. */
  public static final Map<String, String> ENVIRONMENT =
      Map.of(
          "E2D_AWS_ACCESS_KEY", KEY,
          "E2D_AWS_SECRET_KEY", SECRET,
          "E2D_DO_SPACES_KEY", KEY,
          "E2D_DO_SPACES_SECRET", SECRET);

  private final Process process;
  private final int port;

  /**
   * @param buckets a directory for each
   * @param log what the server says
   */
  public RealS3(Path buckets, Path log) throws IOException {
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                RealS3Main.class.getName(),
                buckets.toString(),
                KEY,
                SECRET)
            .redirectError(log.toFile())
            .start();
    BufferedReader said = process.inputReader();
    String line = said.readLine();
    while (line != null && !line.startsWith("port ")) {
      line = said.readLine();
    }
    if (line == null) {
      throw new IOException("the S3 server has ended, see " + log);
    }
    port = Integer.parseInt(line.substring("port ".length()));
  }

  /** Freezes the server, whose connections then stay open without an answer, or lets it go on. */
  public void freeze(boolean frozen) throws IOException {
    new ProcessBuilder(
            "sh", "-c", "kill -s %s %d".formatted(frozen ? "STOP" : "CONT", process.pid()))
        .start()
        .onExit()
        .join();
  }

  public int port() {
    return port;
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    boolean ended = process.onExit().completeOnTimeout(null, 20, TimeUnit.SECONDS).join() != null;
    if (!ended) {
      process.destroyForcibly().onExit().join();
    }
  }
}
