package sh.crit.e2d.desugar;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Rewrites e2d's own classes in jars. The same jar always gives the same bytes. */
public final class Desugar {
  private static final String OWN = "sh/crit/e2d/";
  private static final String CLASS = ".class";

  private Desugar() {}

  /** Rewrites e2d's jars in each of the named directories. */
  public static void main(String[] directories) throws IOException {
    for (String directory : directories) {
      try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(directory), "e2d.*.jar")) {
        for (Path jar : jars) {
          Files.write(jar, rewrite(jar));
        }
      }
    }
  }

  private static byte[] rewrite(Path jar) throws IOException {
    ByteArrayOutputStream result = new ByteArrayOutputStream();
    try (ZipFile in = new ZipFile(jar.toFile());
        ZipOutputStream out = new ZipOutputStream(result)) {
      Map<String, byte[]> files = new LinkedHashMap<>();
      Map<String, byte[]> own = new LinkedHashMap<>();
      for (ZipEntry entry : Collections.list(in.entries())) {
        String name = entry.getName();
        try (InputStream content = in.getInputStream(entry)) {
          files.put(name, content.readAllBytes());
        }
        if (name.startsWith(OWN) && name.endsWith(CLASS)) {
          own.put(name.substring(0, name.length() - CLASS.length()), files.get(name));
        }
      }
      ClassRewriter.rewrite(own).forEach((name, bytes) -> files.put(name + CLASS, bytes));
      LocalDateTime time = in.entries().nextElement().getTimeLocal();
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        store(out, file.getKey(), file.getValue(), time);
      }
    }
    return result.toByteArray();
  }

  /** Without compression, like the rest of the build. */
  private static void store(ZipOutputStream out, String name, byte[] content, LocalDateTime time)
      throws IOException {
    CRC32 crc = new CRC32();
    crc.update(content);
    ZipEntry entry = new ZipEntry(name);
    entry.setMethod(ZipEntry.STORED);
    entry.setSize(content.length);
    entry.setCrc(crc.getValue());
    entry.setTimeLocal(time);
    out.putNextEntry(entry);
    out.write(content);
  }
}
