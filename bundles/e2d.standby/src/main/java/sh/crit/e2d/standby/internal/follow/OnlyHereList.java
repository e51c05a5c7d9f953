package sh.crit.e2d.standby.internal.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.standby.internal.state.StandbyParts;

/**
 * Lists the keys that a previous primary changed after the last revision that its successor
 * received.
 */
record OnlyHereList(StandbyParts parts) {

  private static final int SHOWN = 5;
  private static final int MAX_KEY_LENGTH = 200;
  private static final String INCOMPLETE =
      "; deleted keys are not known, as etcd has compacted them";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /** Returns a one-line summary of these keys for the plan that the operator confirms. */
  String describe(long since) throws E2dException {
    List<String> first = new ArrayList<>();
    AtomicLong count = new AtomicLong();
    boolean whole =
        parts
            .etcd()
            .changedAfter(
                parts.node().clientUrl(),
                since,
                change -> {
                  if (count.incrementAndGet() <= SHOWN) {
                    first.add(quoted(change.key()));
                  }
                });
    String found =
        count.get() == 0
            ? "no key was changed here that the other cluster lacks"
            : "keys that were changed only here are listed in a file, %d in all: %s%s"
                .formatted(count.get(), String.join(", ", first), count.get() > SHOWN ? ", …" : "");
    return whole ? found : found + INCOMPLETE;
  }

  /** Writes a file with one line of JSON for each key, and returns a message with its path. */
  String write(long since) throws E2dException {
    Path file =
        parts.node().home().resolve("only-here-" + TIME.format(parts.node().now()) + ".jsonl");
    AtomicLong count = new AtomicLong();
    try {
      boolean whole;
      try (Writer out = Files.newBufferedWriter(Files.createFile(file, Permissions.OWNER_FILE))) {
        whole =
            parts
                .etcd()
                .changedAfter(
                    parts.node().clientUrl(), since, change -> append(out, change, count));
      }
      if (count.get() == 0) {
        Files.delete(file);
        return "no key was changed only here" + (whole ? "" : INCOMPLETE);
      }
      DurableFile.sync(file);
      return "%s lists the keys that were changed only here, %d in all%s"
          .formatted(file, count.get(), whole ? "" : INCOMPLETE);
    } catch (IOException | UncheckedIOException e) {
      throw StandbyParts.refused(file + " cannot be written: " + e.getMessage());
    }
  }

  private static void append(Writer out, EtcdChanges.Change change, AtomicLong count) {
    JsonObject line = new JsonObject();
    add(line, "key", change.key());
    if (change instanceof EtcdChanges.Put put) {
      add(line, "value", put.value());
    } else {
      line.addProperty("deleted", true);
    }
    try {
      out.write(line + "\n");
      count.incrementAndGet();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Adds the bytes as text if they are UTF-8, and otherwise as Base64 under another property name.
   */
  private static void add(JsonObject line, String name, Bytes bytes) {
    byte[] content = bytes.toArray();
    String text = new String(content, UTF_8);
    if (Arrays.equals(text.getBytes(UTF_8), content)) {
      line.addProperty(name, text);
    } else {
      line.addProperty(name + "Base64", Base64.getEncoder().encodeToString(content));
    }
  }

  /** Quotes a key for use in a one-line message. */
  static String quoted(Bytes key) {
    return KeyNames.quote(key.toArray(), MAX_KEY_LENGTH);
  }
}
