package sh.crit.e2d.storage.s3.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Upload;

@ExtendWith(S3Server.Extension.class)
@Tag("long")
class MemoryTest {
  private static final int BLOCK = 1 << 20;
  private static final int BLOCKS = 150;

  @Test
  void aSmallHeapMovesTwoLargeObjectsAtATime(S3Server server) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx64m",
                "-cp",
                System.getProperty("java.class.path"),
                Mover.class.getName(),
                S3Server.endpoint(server.port()).toString(),
                "s3://" + server.bucket() + "/large",
                "s3://" + server.bucket() + "/large")
            .redirectErrorStream(true);
    Process mover = builder.start();
    String said = new String(mover.getInputStream().readAllBytes(), UTF_8);

    assertTrue(mover.waitFor(1, TimeUnit.MINUTES));
    assertEquals(0, mover.exitValue(), said);
    assertEquals(2, said.lines().filter("the same"::equals).count(), said);
  }

  /** Writes an object of unknown length to each of two stores, and reads it again. */
  static final class Mover {
    public static void main(String[] arguments) throws Exception {
      try (ExecutorService threads = Executors.newCachedThreadPool()) {
        Future<String> second = threads.submit(() -> move(arguments[0], arguments[2]));
        System.out.println(move(arguments[0], arguments[1]));
        System.out.println(second.get());
      }
    }

    private static String move(String endpoint, String url) throws Exception {
      Map<String, String> environment = S3Server.ENVIRONMENT;
      S3Settings settings = S3Settings.of("", endpoint, true);
      try (S3Store store =
          S3Store.open(
              Location.parse(url),
              settings,
              environment,
              new S3Connection(new Proxies(Map.of())),
              Clock.systemUTC())) {
        CRC32 written = new CRC32();
        byte[] block = new byte[BLOCK];
        Random random = new Random(3);
        try (Upload upload = store.write("large")) {
          for (int i = 0; i < BLOCKS; i++) {
            random.nextBytes(block);
            written.update(block);
            upload.stream().write(block);
          }
          upload.complete(Condition.NONE);
        }
        CRC32 read = new CRC32();
        long size = 0;
        try (InputStream in = new CheckedInputStream(store.read("large", 0), read)) {
          for (int n = in.read(block); n >= 0; n = in.read(block)) {
            size += n;
          }
        }
        boolean same = size == (long) BLOCK * BLOCKS && read.getValue() == written.getValue();
        return same ? "the same" : "something else, " + size + " bytes";
      }
    }
  }
}
