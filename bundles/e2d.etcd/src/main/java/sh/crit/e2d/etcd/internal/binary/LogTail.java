package sh.crit.e2d.etcd.internal.binary;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/** Reads the lines that were added to a file since the last call. Not thread-safe. */
public final class LogTail {
  /** Lines of this length or more are truncated: a large transaction makes etcd log megabytes. */
  private static final int MAX_LINE_LENGTH = 64 * 1024;

  /** How many characters of a truncated line are passed on. */
  private static final int BEGINNING = 2 * 1024;

  private static final long LAST_PART = 1024L * 1024;

  private final Path file;
  private final ByteBuffer buffer = ByteBuffer.allocate(16 * 1024);
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private long position;

  /**
   * Whether reading began in the middle of a line. The rest of that line is skipped, because it
   * could be mistaken for a panic, and may contain text from a client.
   */
  private boolean inMidLine;

  /**
   * Creates a reader that starts at the first line after a position.
   *
   * @param position the offset in bytes; 0 to read the whole file
   */
  public LogTail(Path file, long position) {
    this.file = file;
    this.position = position;
    this.inMidLine = position > 0;
  }

  /** Returns a reader for the last megabyte of the file, which is enough to diagnose an exit. */
  public static LogTail ofLastPart(Path file) throws IOException {
    long size = Files.exists(file) ? Files.size(file) : 0;
    return new LogTail(file, Math.max(0, size - LAST_PART));
  }

  public long position() {
    return position;
  }

  /** Starts again at the beginning of the file, which was just truncated. */
  public void rewind() {
    position = 0;
    inMidLine = false;
  }

  /**
   * Passes on every complete line up to the current end of the file.
   *
   * @throws IOException if the file exists and cannot be read
   */
  public void drain(Consumer<String> sink) throws IOException {
    if (position > 0 && file.toFile().length() == position) {
      return;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      if (channel.size() < position) {
        rewind();
      }
      int read;
      while ((read = channel.read(buffer.clear(), position)) > 0) {
        position += read;
        split(buffer.flip(), sink);
      }
    } catch (NoSuchFileException e) {
      // The log directory was cleared; etcd continues to write to the deleted file.
      rewind();
    }
  }

  /** Passes on the file's last line if it has no line terminator. */
  public void finish(Consumer<String> sink) {
    if (line.size() > 0) {
      handOver(sink);
    }
  }

  private void split(ByteBuffer bytes, Consumer<String> sink) {
    while (bytes.hasRemaining()) {
      byte next = bytes.get();
      if (inMidLine) {
        inMidLine = next != '\n';
      } else if (next == '\n') {
        handOver(sink);
      } else if (line.size() < MAX_LINE_LENGTH) {
        line.write(next);
      }
    }
  }

  private void handOver(Consumer<String> sink) {
    String text = line.toString(StandardCharsets.UTF_8);
    boolean cut = line.size() >= MAX_LINE_LENGTH;
    line.reset();
    sink.accept(cut ? text.substring(0, BEGINNING) + "…" : text);
  }
}
