package sh.crit.e2d.recoverybundle.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.files.RecoveryFiles;

/** Reads recovery bundles as streams, so that they need not fit into memory. */
public final class BundleReader implements RecoveryFiles {
  private static final int LARGEST_SMALL = 2 << 20;
  private static final int MAX_SMALL = 12;
  private static final int BUFFER = 1 << 16;

  /** A valid path segment. It cannot start with a dot, so it is neither a hidden file nor "..". */
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9_.-]*");

  @Override
  public String passphrase(Path file) throws E2dException {
    return Passphrases.read(file);
  }

  @Override
  public Contents read(Path bundle, String passphrase) throws E2dException {
    return open(bundle, passphrase, Optional.empty());
  }

  @Override
  public Contents unpack(Path bundle, String passphrase, Path directory) throws E2dException {
    return open(bundle, passphrase, Optional.of(directory));
  }

  private static Contents open(Path bundle, String passphrase, Optional<Path> directory)
      throws E2dException {
    try (InputStream in = Files.newInputStream(bundle)) {
      String source = bundle.toString();
      return PgpEnvelope.open(in, source, passphrase, tar -> entries(tar, source, directory));
    } catch (IOException e) {
      throw BundleErrors.unreadable(bundle, e);
    }
  }

  /** Reads a recovery bundle that was just written, to verify it. */
  static Contents verify(InputStream in, String source, String passphrase)
      throws IOException, E2dException {
    return PgpEnvelope.open(in, source, passphrase, tar -> entries(tar, source, Optional.empty()));
  }

  private static Contents entries(InputStream tar, String source, Optional<Path> directory)
      throws IOException, E2dException {
    BundleTar.Entries in = new BundleTar.Entries(tar);
    Description description = description(in, source);
    Map<String, byte[]> files = new TreeMap<>();
    String configuration = "";
    long bytes = 0;
    for (var next = in.next(source); next.isPresent(); next = in.next(source)) {
      TarArchiveEntry entry = checked(next.get(), source);
      String name = entry.getName();
      if (name.equals(BundleWriter.CONFIGURATION)) {
        configuration = new String(small(in, entry, source), UTF_8);
      } else if (name.startsWith(BundleWriter.KEYS) && files.size() < MAX_SMALL) {
        files.put(name.substring(BundleWriter.KEYS.length()), small(in, entry, source));
      } else if (name.startsWith(BundleWriter.BACKUP)) {
        bytes += entry.getSize();
        if (directory.isPresent()) {
          extract(in, directory.get().resolve(name.substring(BundleWriter.BACKUP.length())));
        }
      }
    }
    if (configuration.isEmpty() || bytes == 0) {
      throw BundleErrors.notABundle(source, "it lacks the configuration or the backup");
    }
    return new Contents(description, configuration, files, bytes);
  }

  private static TarArchiveEntry checked(TarArchiveEntry entry, String source) throws E2dException {
    if (entry.getLinkFlag() != TarConstants.LF_NORMAL
        || entry.isSparse()
        || !Stream.of(entry.getName().split("/", -1)).allMatch(WORD.asMatchPredicate())) {
      throw BundleErrors.notABundle(
          source,
          "its entry '"
              + entry.getName().replaceAll("[^ -~]", "?")
              + "' is not a regular file inside the bundle");
    }
    return entry;
  }

  private static Description description(BundleTar.Entries in, String source)
      throws IOException, E2dException {
    TarArchiveEntry first =
        in.next(source)
            .filter(entry -> entry.getName().equals(BundleWriter.DESCRIPTION))
            .orElseThrow(() ->
                BundleErrors.notABundle(
                    source, "it does not begin with " + BundleWriter.DESCRIPTION));
    String json = new String(small(in, first, source), UTF_8);
    try {
      int format = JsonParser.parseString(json).getAsJsonObject().get("format").getAsInt();
      if (format > BundleWriter.FORMAT) {
        throw BundleErrors.of(
            ErrorCode.SNAPSHOT_UNSUPPORTED,
            source,
            source
                + " has the format "
                + format
                + ", and this e2d reads only "
                + BundleWriter.FORMAT
                + "; install a newer e2d");
      }
      return Gsons.COMPACT.fromJson(json, Description.class);
    } catch (RuntimeException e) {
      // Gson throws a different unchecked exception for each kind of invalid field.
      throw BundleErrors.notABundle(source, "its " + BundleWriter.DESCRIPTION + " is not valid");
    }
  }

  private static byte[] small(InputStream in, TarArchiveEntry entry, String source)
      throws IOException, E2dException {
    if (entry.getSize() > LARGEST_SMALL) {
      throw BundleErrors.notABundle(source, "its " + entry.getName() + " is too large");
    }
    return in.readAllBytes();
  }

  /** Writes the current entry to a file. */
  private static void extract(InputStream in, Path file) throws IOException, E2dException {
    byte[] buffer = new byte[BUFFER];
    try (FileChannel out = create(file)) {
      int read;
      while ((read = in.readNBytes(buffer, 0, BUFFER)) > 0) {
        write(out, ByteBuffer.wrap(buffer, 0, read), file);
      }
    }
  }

  private static FileChannel create(Path file) throws E2dException {
    try {
      Files.createDirectories(file.getParent(), Permissions.OWNER_DIRECTORY);
      return FileChannel.open(
          file,
          Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
          Permissions.OWNER_FILE);
    } catch (IOException e) {
      throw BundleErrors.unwritable(file, e);
    }
  }

  private static void write(FileChannel out, ByteBuffer bytes, Path file) throws E2dException {
    try {
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
    } catch (IOException e) {
      throw BundleErrors.unwritable(file, e);
    }
  }
}
