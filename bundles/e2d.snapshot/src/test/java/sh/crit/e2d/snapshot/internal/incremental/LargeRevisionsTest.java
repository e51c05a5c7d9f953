package sh.crit.e2d.snapshot.internal.incremental;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Revisions that are larger than the heap are recorded, restored and mirrored. */
@Tag("long")
class LargeRevisionsTest {
  /** Java keeps the index of each jar in the heap, and these jars serve only other tests. */
  private static final Pattern UNUSED =
      Pattern.compile("storage\\.s3|awssdk|s3proxy|opentelemetry|jetty|woodstox|ops4j");

  @Test
  void aSmallHeapIsEnough(@TempDir Path dir) throws Exception {
    Path log = dir.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx40m",
                "-XX:+UseSerialGC",
                "-De2d.etcd.dir=" + LiveEtcd.BINARIES,
                "-cp",
                classPath(),
                LargeRevisions.class.getName(),
                dir.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(process.waitFor(10, TimeUnit.MINUTES), "takes too long");
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    assertEquals(0, process.exitValue(), Files.readString(log));
  }

  private static String classPath() {
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(System.getProperty("java.class.path"))
        .filter(UNUSED.asPredicate().negate())
        .collect(Collectors.joining(File.pathSeparator));
  }
}
