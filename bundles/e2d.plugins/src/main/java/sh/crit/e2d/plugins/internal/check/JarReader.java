package sh.crit.e2d.plugins.internal.check;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipException;

/**
 * Reads and checks every entry of a jar, because the code that uses the jar later verifies few
 * checksums and no signatures.
 */
final class JarReader {
  private static final byte[] BEGINNING = {'P', 'K', 3, 4};
  private static final int CLASS_HEADER = 8;

  /**
   * The most bytes of a class that are read into the heap. The API references of larger classes are
   * not checked.
   */
  private static final int MAX_CLASS_BYTES = 1 << 20;

  private static final long MAX_MANIFEST_BYTES = 1L << 20;
  private static final int MAX_ENTRIES = 50_000;
  private static final long MAX_INDEX_BYTES = 8L << 20;

  /**
   * The size of the record at the end of a zip file; see section 4.3.16 of PKWARE's application
   * note.
   */
  private static final int END_RECORD_BYTES = 22;

  private static final int END_SIGNATURE = 0x06054b50;
  private static final int INDEX_SIZE_OFFSET = 12;
  private static final int MAX_COMMENT_BYTES = 0xffff;

  private static final Pattern SIGNATURE_FILES =
      Pattern.compile("META-INF/(MANIFEST\\.MF|[^/]*\\.(SF|DSA|RSA|EC)|SIG-[^/]*)");

  private final Path file;
  private final Map<String, List<CodeSigner>> signers = new TreeMap<>();
  private final ApiReferences references = new ApiReferences();
  private int newestClass;

  JarReader(Path file) {
    this.file = file;
  }

  /** The jar is invalid. The message is worded to follow the file name. */
  static final class Broken extends Exception {
    private static final long serialVersionUID = 1L;
    private final boolean incomplete;

    Broken(boolean incomplete, String message, Throwable cause) {
      super(message, cause);
      this.incomplete = incomplete;
    }

    /** Whether the end of the jar is missing, as it is while the file is being copied. */
    boolean incomplete() {
      return incomplete;
    }
  }

  /**
   * Reads the whole jar.
   *
   * @throws Broken if it is incomplete or invalid
   */
  JarContent read() throws Broken {
    try (JarFile jar = open()) {
      requireBounds(jar);
      Manifest manifest = jar.getManifest();
      if (manifest == null) {
        throw new Broken(false, "is not a bundle: it has no manifest; build it with bnd", null);
      }
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (!entry.isDirectory()) {
          read(jar, entry);
        }
      }
      return new JarContent(
          manifest.getMainAttributes(), signers, newestClass, references.missing());
    } catch (IOException | SecurityException | IllegalArgumentException e) {
      throw new Broken(false, "is damaged: " + e.getMessage() + "; copy it again", e);
    }
  }

  /**
   * Limits the number of entries and the size of the manifest, which is read into memory as a
   * whole.
   */
  private static void requireBounds(JarFile jar) throws Broken {
    JarEntry manifest = jar.getJarEntry(JarFile.MANIFEST_NAME);
    if (manifest != null && manifest.getSize() > MAX_MANIFEST_BYTES) {
      throw new Broken(
          false,
          "has a manifest of " + manifest.getSize() + " bytes; at most " + MAX_MANIFEST_BYTES,
          null);
    }
    if (jar.size() > MAX_ENTRIES) {
      throw new Broken(false, "has " + jar.size() + " entries; at most " + MAX_ENTRIES, null);
    }
  }

  private JarFile open() throws IOException, Broken {
    if (Files.size(file) == 0) {
      throw new Broken(true, "is empty; waiting for its content", null);
    }
    requireShortIndex();
    try {
      return new JarFile(file.toFile(), true);
    } catch (ZipException e) {
      if (beginsLikeJar()) {
        throw new Broken(true, "is incomplete: its end is missing; waiting for the rest", e);
      }
      throw new Broken(false, "is not a jar: " + e.getMessage(), e);
    }
  }

  /** Limits the size of the zip index, which the JDK reads into memory when it opens a jar. */
  private void requireShortIndex() throws IOException, Broken {
    long bytes = indexBytes();
    if (bytes > MAX_INDEX_BYTES) {
      throw new Broken(
          false, "has an index of " + bytes + " bytes; at most " + MAX_INDEX_BYTES, null);
    }
  }

  /**
   * Returns the size of the zip index according to the end record, or 0 if the file is not a jar
   * and has no such record. If the size is too large for the record's field, the field holds its
   * maximum value, which exceeds MAX_INDEX_BYTES.
   */
  private long indexBytes() throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      int length = (int) Math.min(channel.size(), END_RECORD_BYTES + MAX_COMMENT_BYTES);
      ByteBuffer end = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
      long from = channel.size() - length;
      while (end.hasRemaining() && channel.read(end, from + end.position()) >= 0) {
        // Repeat until the buffer is full, because a read may return fewer bytes.
      }
      for (int at = length - END_RECORD_BYTES; at >= 0; at--) {
        if (end.getInt(at) == END_SIGNATURE) {
          return Integer.toUnsignedLong(end.getInt(at + INDEX_SIZE_OFFSET));
        }
      }
      return 0;
    }
  }

  /** Whether the file begins like a jar. Only such a file can be an incomplete jar. */
  private boolean beginsLikeJar() throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] first = in.readNBytes(BEGINNING.length);
      return Arrays.equals(first, Arrays.copyOf(BEGINNING, first.length));
    }
  }

  private void read(JarFile jar, JarEntry entry) throws IOException, Broken {
    String name = entry.getName();
    CRC32 sum = new CRC32();
    try (InputStream in = new CheckedInputStream(jar.getInputStream(entry), sum)) {
      if (name.endsWith(".class") && !name.startsWith("META-INF/")) {
        byte[] content = in.readNBytes(MAX_CLASS_BYTES);
        noteVersion(content);
        references.add(content);
      }
      // Reading computes the checksum and verifies the signatures.
      in.transferTo(OutputStream.nullOutputStream());
    }
    if (entry.getCrc() >= 0 && sum.getValue() != entry.getCrc()) {
      throw new Broken(
          false, "is damaged: the checksum of " + name + " is wrong; copy it again", null);
    }
    if (!SIGNATURE_FILES.matcher(name.toUpperCase(Locale.ROOT)).matches()) {
      CodeSigner[] found = entry.getCodeSigners();
      if (signers.put(name, found == null ? List.of() : List.of(found)) != null) {
        throw new Broken(false, "is damaged: it has " + name + " twice; build it again", null);
      }
    }
  }

  private void noteVersion(byte[] header) {
    if (header.length >= CLASS_HEADER) {
      newestClass = Math.max(newestClass, (header[6] & 0xff) << 8 | (header[7] & 0xff));
    }
  }
}
