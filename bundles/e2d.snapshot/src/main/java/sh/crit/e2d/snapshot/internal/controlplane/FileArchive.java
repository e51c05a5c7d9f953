package sh.crit.e2d.snapshot.internal.controlplane;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;

/**
 * The format of a saved version of the Kubernetes control plane files, before encryption. Anybody
 * who has ever had the encryption key can forge an archive. The format therefore has no links, file
 * modes or compression, and the reader checks every name and length.
 */
final class FileArchive {
  /** An upper bound on the size of a valid archive in the backup store. */
  static final int MAX_STORED_BYTES = 20 << 20;

  private static final byte[] MAGIC = "E2FILES\n".getBytes(StandardCharsets.US_ASCII);
  private static final int FORMAT = 1;
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_TOTAL_BYTES = 16 << 20;
  private static final int MAX_FILES = 2000;
  private static final int MAX_PROBLEMS = 100;
  private static final int MAX_TEXT_BYTES = 1024;
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

  private FileArchive() {}

  /**
   * Returns the files without those that the reader would refuse, so that the archive stays usable.
   * A problem is recorded for each dropped file.
   */
  static ControlPlaneFiles storable(ControlPlaneFiles found) {
    SortedMap<String, Bytes> files = new TreeMap<>();
    List<String> problems = new ArrayList<>(found.problems());
    int free = MAX_TOTAL_BYTES;
    for (Map.Entry<String, Bytes> file : found.files().entrySet()) {
      int size = file.getValue().size();
      if (!isSafeName(file.getKey())) {
        problems.add("/" + file.getKey() + " has an unsupported name");
      } else if (size > Math.min(free, MAX_FILE_BYTES) || files.size() == MAX_FILES) {
        problems.add(
            "/" + file.getKey() + " exceeds the limits of 1 MiB a file, 16 MiB and 2,000 files");
      } else {
        files.put(file.getKey(), file.getValue());
        free -= size;
      }
    }
    return new ControlPlaneFiles(
        found.system(),
        line(found.node()),
        files,
        problems.stream().limit(MAX_PROBLEMS).map(FileArchive::line).toList());
  }

  private static String line(String text) {
    // Truncate so that the text fits the byte limit: a char takes up to three bytes in UTF-8.
    return printable(text.substring(0, Math.min(text.length(), MAX_TEXT_BYTES / 3)));
  }

  static String printable(String text) {
    return UNPRINTABLE.matcher(text).replaceAll("?");
  }

  /** Whether a name is printable and stays inside the directory that it is resolved against. */
  static boolean isSafeName(String name) {
    return name.getBytes(StandardCharsets.UTF_8).length <= MAX_TEXT_BYTES
        && !UNPRINTABLE.matcher(name).find()
        && Stream.of(name.split("/", -1)).noneMatch(Set.of("", ".", "..")::contains);
  }

  static void write(FileVersion version, ControlPlaneFiles files, OutputStream to)
      throws IOException {
    DataOutputStream out = new DataOutputStream(to);
    out.write(MAGIC);
    out.writeInt(FORMAT);
    out.writeLong(version.clusterId());
    out.writeLong(version.time().getEpochSecond());
    writeField(out, Bytes.of(files.node()));
    writeField(out, Bytes.of(files.system()));
    out.writeInt(files.problems().size());
    for (String problem : files.problems()) {
      writeField(out, Bytes.of(problem));
    }
    out.writeInt(files.files().size());
    for (Map.Entry<String, Bytes> file : files.files().entrySet()) {
      writeField(out, Bytes.of(file.getKey()));
      writeField(out, file.getValue());
    }
  }

  private static void writeField(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.size());
    bytes.writeTo(out);
  }

  /** Reads an archive to the end of the stream. Error messages never quote its content. */
  static ControlPlaneFiles read(FileVersion expected, InputStream from) throws IOException {
    DataInputStream in = new DataInputStream(from);
    try {
      require(Arrays.equals(MAGIC, in.readNBytes(MAGIC.length)), "is not an archive of files");
      require(in.readInt() == FORMAT, "has an unknown format; upgrade e2d");
      long clusterId = in.readLong();
      long second = in.readLong();
      String node = readText(in);
      require(
          second == expected.time().getEpochSecond()
              && FileVersion.of(clusterId, node, second).equals(expected),
          "was saved for another cluster, node or time");
      String system = readText(in);
      List<String> problems = new ArrayList<>();
      for (int left = readCount(in, MAX_PROBLEMS); left > 0; left--) {
        problems.add(readText(in));
      }
      SortedMap<String, Bytes> files = readFiles(in);
      require(in.read() < 0, "has data after its last file");
      return new ControlPlaneFiles(system, node, files, problems);
    } catch (EOFException e) {
      throw new IOException("is truncated", e);
    }
  }

  private static SortedMap<String, Bytes> readFiles(DataInputStream in) throws IOException {
    SortedMap<String, Bytes> files = new TreeMap<>();
    int free = MAX_TOTAL_BYTES;
    for (int left = readCount(in, MAX_FILES); left > 0; left--) {
      String name = readText(in);
      require(isSafeName(name), "has an unsafe file name");
      byte[] content = readField(in, Math.min(free, MAX_FILE_BYTES));
      free -= content.length;
      require(files.put(name, Bytes.of(content)) == null, "has a duplicate file name");
    }
    for (String name : files.keySet()) {
      // '0' is the character after '/', so this range holds all names that start with name + "/".
      require(files.subMap(name + "/", name + "0").isEmpty(), "uses a file as a directory");
    }
    return files;
  }

  private static String readText(DataInputStream in) throws IOException {
    String text = new String(readField(in, MAX_TEXT_BYTES), StandardCharsets.UTF_8);
    require(!UNPRINTABLE.matcher(text).find(), "has control characters in a name");
    return text;
  }

  private static byte[] readField(DataInputStream in, int limit) throws IOException {
    byte[] bytes = new byte[readCount(in, limit)];
    in.readFully(bytes);
    return bytes;
  }

  private static int readCount(DataInputStream in, int limit) throws IOException {
    int count = in.readInt();
    require(count >= 0 && count <= limit, "exceeds the size limits");
    return count;
  }

  private static void require(boolean condition, String problem) throws IOException {
    if (!condition) {
      throw new IOException(problem);
    }
  }
}
