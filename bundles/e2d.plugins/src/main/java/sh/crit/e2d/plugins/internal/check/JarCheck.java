package sh.crit.e2d.plugins.internal.check;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.check.CheckResult.Accepted;
import sh.crit.e2d.plugins.internal.check.CheckResult.Refused;

/**
 * Checks a plugin's jar before it is installed. A copy of the jar is checked and then installed, so
 * that later changes to the original have no effect.
 */
public final class JarCheck {
  /** The size limit for a jar. Copies are stored on etcd's disk, which they must not fill. */
  private static final long MAX_BYTES = 256L << 20;

  /**
   * The free space must be at least this many times the size of a copy, because etcd stops if it
   * cannot write its WAL.
   */
  private static final int FREE_FACTOR = 10;

  private final Path copies;
  private final PluginPlatform platform;
  private final FreeSpace free;
  private int number;

  /**
   * @param copies the directory for the copies, which nothing else may use
   */
  public JarCheck(Path copies, PluginPlatform platform) {
    this(copies, platform, FreeSpace::ofSystem);
  }

  JarCheck(Path copies, PluginPlatform platform, FreeSpace free) {
    this.copies = copies;
    this.platform = platform;
    this.free = free;
  }

  /**
   * Copies and checks a jar.
   *
   * @param signers the accepted signers; empty if no signature is needed
   */
  public CheckResult check(Path file, Optional<Signers> signers) {
    Path copy = copies.resolve(number + ".jar");
    try {
      long bytes = Files.size(file);
      if (bytes > MAX_BYTES) {
        return Refused.unread(
            "has " + bytes + " bytes; at most " + MAX_BYTES + "; check its content");
      }
      Files.createDirectories(copies);
      if (free.at(copies) / FREE_FACTOR < bytes) {
        return Refused.unread(
            "has "
                + bytes
                + " bytes, and a copy would take more than a tenth of the free space that etcd has"
                + " on the file system of "
                + copies
                + "; free some space");
      }
      String digest = copy(file, copy);
      CheckResult result = check(copy, digest, signers);
      if (result instanceof Refused) {
        Files.deleteIfExists(copy);
      } else {
        number++;
      }
      return result;
    } catch (AccessDeniedException e) {
      return Refused.unread(
          "cannot be read by the user that e2d runs as; give that user read permission");
    } catch (IOException e) {
      return Refused.unread("cannot be copied for its installation: " + e);
    }
  }

  /** Removes all copies except the needed ones. */
  public void keepOnly(Set<Path> needed) throws IOException {
    if (!Files.isDirectory(copies)) {
      return;
    }
    try (DirectoryStream<Path> all = Files.newDirectoryStream(copies)) {
      for (Path copy : all) {
        if (!needed.contains(copy)) {
          Files.delete(copy);
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
  }

  /**
   * Copies the file and returns its SHA-256. A partial copy is deleted, because it would keep a
   * full disk full.
   */
  private static String copy(Path from, Path to) throws IOException {
    try {
      return digested(from, to);
    } catch (IOException e) {
      Files.deleteIfExists(to);
      throw e;
    }
  }

  private static String digested(Path from, Path to) throws IOException {
    try (InputStream in = Files.newInputStream(from);
        OutputStream file = Files.newOutputStream(to);
        DigestOutputStream out = new DigestOutputStream(file, Sha256.begin())) {
      in.transferTo(out);
      return Sha256.hex(out.getMessageDigest().digest());
    }
  }

  private CheckResult check(Path copy, String digest, Optional<Signers> signers) {
    try {
      JarContent jar = new JarReader(copy).read();
      Optional<String> objection = BundleIdentity.problem(jar::header);
      if (objection.isPresent()) {
        return refused(objection.get(), Optional.empty(), digest);
      }
      BundleIdentity identity = BundleIdentity.of(jar::header);
      return platform
          .objection(jar)
          .or(() -> signers.flatMap(all -> all.objection(jar)))
          .<CheckResult>map(why -> refused(why, Optional.of(identity), digest))
          .orElseGet(() -> new Accepted(identity, copy, digest));
    } catch (JarReader.Broken e) {
      return new Refused(
          e.incomplete() ? State.INCOMPLETE : State.REFUSED,
          e.getMessage(),
          Optional.empty(),
          Optional.of(digest));
    }
  }

  private static Refused refused(String reason, Optional<BundleIdentity> identity, String digest) {
    return new Refused(State.REFUSED, reason, identity, Optional.of(digest));
  }
}
