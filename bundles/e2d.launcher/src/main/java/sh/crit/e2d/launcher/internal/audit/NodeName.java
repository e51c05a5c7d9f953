package sh.crit.e2d.launcher.internal.audit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.files.NodeFiles;

/** Finds the name of a node for its audit log, without the node's bundles. */
public final class NodeName {
  private static final Pattern SAVED = Pattern.compile("\"name\": *\"([^\"\\\\]+)\"");
  private static final int MAX_BYTES = 1024;

  private NodeName() {}

  /** Returns the name in the node's state. A companion and a new node have none. */
  public static Optional<String> saved(NodeFiles files) {
    return SAVED.matcher(head(files.state())).results().findFirst().map(found -> found.group(1));
  }

  /** Returns the host name. It is read from the kernel, because the name service may hang. */
  public static String ofMachine() {
    return head(Path.of("/proc/sys/kernel/hostname")).strip();
  }

  private static String head(Path file) {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      return new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }
}
