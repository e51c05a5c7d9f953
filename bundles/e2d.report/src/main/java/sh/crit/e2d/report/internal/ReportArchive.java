package sh.crit.e2d.report.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.json.ViewJson;

/**
 * Fetches the diagnostic files of several nodes concurrently, and writes them as one zip archive.
 */
final class ReportArchive {
  private static final int NODES_AT_ONCE = 7;
  private static final Duration TIME_OF_NODE = Duration.ofMinutes(2);

  /**
   * The maximum number of bytes from all nodes together. The data stays in memory, compressed,
   * until the archive is written.
   */
  private static final int SPACE = 10 << 20;

  /** Limits the pieces per file, because a log may grow as fast as it is read. */
  private static final int MAX_PIECES = 40;

  private static final int MAX_FILES = 100;

  /**
   * The accepted file names. A node must not be able to specify a path outside its folder in the
   * archive.
   */
  private static final Pattern FILE_NAME = Pattern.compile("(\\w{1,40}/)?\\w[\\w.-]{0,80}");

  /**
   * Reads a piece of a node's file, like {@link OwnShare#read}. After an UNREACHABLE error, the
   * node gets no further requests.
   */
  interface PieceReader {
    ReportPiece read(String file, long position) throws E2dException;
  }

  record Source(String node, PieceReader reader) {}

  private ReportArchive() {}

  static List<Reports.Share> write(List<Source> sources, OutputStream out) throws IOException {
    ExecutorService threads =
        Executors.newFixedThreadPool(NODES_AT_ONCE, DaemonThreads.named("e2d-report"));
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      List<Download> downloads =
          sources.stream().map(each -> new Download(each, SPACE / sources.size())).toList();
      List<Reports.Share> shares = new ArrayList<>();
      Set<String> folders = new HashSet<>();
      for (Future<Download> download : threads.invokeAll(downloads)) {
        shares.add(download.get().writeTo(zip, folders));
      }
      zip.putNextEntry(new ZipEntry("e2d-report/nodes.json"));
      zip.write((ViewJson.write(shares) + "\n").getBytes(UTF_8));
      return shares;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("it was interrupted", e);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().toString(), e);
    } finally {
      threads.shutdownNow();
    }
  }

  /** Fetches the files of one node, and holds them until they are written. */
  private static final class Download implements Callable<Download> {
    private final Source source;
    private final Map<String, List<ReportPiece>> files = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private int space;
    private long endNanos;

    Download(Source source, int space) {
      this.source = source;
      this.space = space;
    }

    @Override
    public Download call() {
      endNanos = System.nanoTime() + TIME_OF_NODE.toNanos();
      try {
        String index = new String(source.reader().read(OwnShare.INDEX, 0).unpack(), UTF_8);
        for (String file :
            index.lines().filter(FILE_NAME.asMatchPredicate()).limit(MAX_FILES).toList()) {
          if (!fetch(file)) {
            break;
          }
        }
      } catch (E2dException e) {
        problems.add(e.getMessage());
      } catch (IOException | RuntimeException e) {
        problems.add("gave an unreadable answer (" + e.getClass().getSimpleName() + ")");
      }
      return this;
    }

    /** Fetches one file, and returns whether to continue with the next one. */
    private boolean fetch(String file) throws IOException {
      try {
        long position = 0;
        for (int i = 0; i < MAX_PIECES && position != ReportPiece.END; i++) {
          if (space <= 0
              || System.nanoTime() - endNanos > 0
              || Thread.currentThread().isInterrupted()) {
            problems.add(
                file
                    + " and the files after it: the report has no more "
                    + (space <= 0 ? "room" : "time"));
            return false;
          }
          ReportPiece piece = source.reader().read(file, position);
          // Unpack now, so that a damaged piece fails only this node's files and not the whole
          // archive.
          if (!piece.packed().isEmpty() && piece.unpack().length > 0) {
            files.computeIfAbsent(file, name -> new ArrayList<>()).add(piece);
          }
          space -= piece.packed().length();
          position = piece.next();
        }
        return true;
      } catch (E2dException e) {
        boolean unresponsive = e.code() == ErrorCode.UNREACHABLE;
        problems.add(file + (unresponsive ? " and the files after it: " : ": ") + e.getMessage());
        return !unresponsive;
      }
    }

    Reports.Share writeTo(ZipOutputStream zip, Set<String> folders) throws IOException {
      String name = source.node().replaceAll("[^\\w-]|^$", "_");
      String folder = name;
      for (int i = 2; !folders.add(folder); i++) {
        folder = name + "." + i;
      }
      for (Map.Entry<String, List<ReportPiece>> file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry("e2d-report/" + folder + "/" + file.getKey()));
        for (ReportPiece piece : file.getValue()) {
          zip.write(piece.unpack());
        }
      }
      return new Reports.Share(source.node(), files.isEmpty() ? "" : folder, problems);
    }
  }
}
