package sh.crit.e2d.etcd.internal.binary;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * The binary and settings with which an etcd was started, limited to those that a restart can
 * change. The record is kept in one file, for later e2d processes that find that etcd running, and
 * for the next start on the same data. Older and newer e2d versions share the file. It has one line
 * each for the process, {@code configured}, the binary's path, identity and version, and {@code
 * trust}, and then one line per flag.
 *
 * @param configured the value of {@code etcd.binary}; empty if it is not set
 * @param binary the executed binary
 * @param trust the SHA-256 of the CA files, then of each CA of clients; empty without certificates.
 *     etcd reads the CA file only at startup, unlike its own certificates
 * @param flags the flags for certificates and for serving without TLS, and {@code etcd.flags}
 */
public record LaunchRecord(
    String configured, EtcdBinary binary, List<String> trust, List<String> flags) {
  private static final Logger LOGGER = LoggerFactory.getLogger(LaunchRecord.class);
  private static final int FIXED_LINES = 6;

  public LaunchRecord {
    trust = List.copyOf(trust);
    flags = List.copyOf(flags);
  }

  /**
   * Returns the record that would be written if etcd were started now.
   *
   * @throws IOException if the CA file cannot be read
   */
  public static LaunchRecord of(EtcdSettings settings, EtcdBinary binary) throws IOException {
    return new LaunchRecord(
        settings.binary().map(Path::toString).orElse(""),
        binary,
        trust(settings),
        Stream.of(
                settings.server().flags(""),
                settings.peer().flags("peer-"),
                settings.plaintextFlags(),
                settings.flags())
            .flatMap(List::stream)
            .toList());
  }

  /** Returns the stored record; empty if there is none, or if it belongs to another process. */
  public static Optional<LaunchRecord> read(Path file, long pid) {
    return lines(file)
        .filter(lines -> lines.get(0).equals(process(pid)))
        .flatMap(LaunchRecord::parse);
  }

  /** Returns the record of the last process, whether it still runs or not. */
  public static Optional<LaunchRecord> last(Path file) {
    return lines(file).flatMap(LaunchRecord::parse);
  }

  private static Optional<List<String>> lines(Path file) {
    try {
      return Files.isRegularFile(file)
          ? Optional.of(Files.readAllLines(file)).filter(lines -> lines.size() >= FIXED_LINES)
          : Optional.empty();
    } catch (IOException e) {
      LOGGER.debug("{} cannot be read, so it is unknown what etcd was started with", file, e);
      return Optional.empty();
    }
  }

  private static Optional<LaunchRecord> parse(List<String> lines) {
    return EtcdVersion.find(lines.get(4))
        .map(version ->
            new LaunchRecord(
                lines.get(1),
                new EtcdBinary(Path.of(lines.get(2)), lines.get(3), version),
                lines.get(5).isEmpty() ? List.of() : List.of(lines.get(5).split(" ")),
                lines.subList(FIXED_LINES, lines.size())));
  }

  /**
   * Records that a process was started with these settings, replacing the last record. The file is
   * synced, because it selects the etcd version after a power failure.
   */
  public void write(Path file, long pid) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                process(pid),
                configured,
                binary.path().toString(),
                binary.identity(),
                binary.version().line(),
                String.join(" ", trust)));
    lines.addAll(flags);
    try {
      DurableFile.replace(file, String.join("\n", lines) + "\n");
    } catch (IOException e) {
      LOGGER.debug("{} cannot be written, so the next appliance will not know it", file, e);
    }
  }

  /** Identifies a process by its ID and start time, because IDs alone are reused. */
  static String process(long pid) {
    return ProcessRecord.of(pid).map(record -> pid + " " + record.started()).orElse("");
  }

  /**
   * Describes how the running etcd of this record differs from the one that would be started now.
   */
  public BinaryManager.Difference differenceTo(LaunchRecord now) {
    List<String> wanted = new ArrayList<>();
    List<String> found = new ArrayList<>();
    Path next = now.binary.path();
    if (!binary.identity().equals(now.binary.identity())) {
      // If etcd.binary was removed, the user has requested no particular version, so a change of
      // the minor version must not be treated as wanted.
      boolean unasked =
          now.configured.isEmpty() && !binary.version().isSameLine(now.binary.version());
      if (!configured.equals(now.configured) && !unasked) {
        wanted.add("etcd.binary: " + next + " instead of " + binary.path());
      } else if (binary.path().equals(next)) {
        found.add("the file of the running etcd, " + next + ", was replaced");
      } else {
        found.add(
            "the running etcd is " + binary.path() + ", and " + next + " would be started now");
      }
    }
    now.flags.stream()
        .filter(flag -> !flags.contains(flag) && !undoesTls(flag))
        .forEach(flag -> wanted.add("with " + flag));
    flags.stream().filter(flag -> isGone(flag, now)).forEach(flag -> wanted.add("without " + flag));
    if (!trustsSameFile(now) && flags.equals(now.flags)) {
      wanted.add("caCert: the CAs have changed since etcd started");
    }
    return new BinaryManager.Difference(wanted, found);
  }

  /** Returns the flags that come from {@code etcd.flags}. */
  public List<String> additionalFlags() {
    return flags.stream().filter(flag -> !TlsFiles.isFlag(flag, flags)).toList();
  }

  /**
   * Whether a flag would turn peer TLS off. A member that has switched to TLS never switches back.
   */
  private boolean undoesTls(String flag) {
    return flag.startsWith(EtcdSettings.LISTEN_PEER) && servesPeersByTls();
  }

  public boolean servesPeersByTls() {
    return flags.stream().anyMatch(flag -> flag.startsWith("--peer-cert-file="))
        && flags.stream().noneMatch(flag -> flag.startsWith(EtcdSettings.LISTEN_PEER));
  }

  /** Whether a flag was removed. A flag with a changed value is reported as added instead. */
  private static boolean isGone(String flag, LaunchRecord now) {
    String name = flag.substring(0, flag.indexOf('=') + 1);
    return now.flags.stream().noneMatch(other -> other.startsWith(name));
  }

  /**
   * Whether the recorded etcd trusts the certificates that a CA has issued. True if that etcd runs
   * without TLS, because it then requests no certificates.
   *
   * @param ca one of the CAs that are configured now
   * @param settings the current settings
   * @throws IOException when the configured CA file cannot be read
   */
  public boolean trusts(X509Certificate ca, EtcdSettings settings) throws IOException {
    try {
      return trust.isEmpty()
          || trust.get(0).equals(trust(settings).stream().findFirst().orElse(""))
          || trust.contains(Sha256.of(ca.getEncoded()));
    } catch (CertificateException e) {
      throw new IllegalStateException("a certificate that was read can be written", e);
    }
  }

  /**
   * Whether the CA file is unchanged. Compares only the digest of the whole file, because early e2d
   * versions recorded nothing else.
   */
  private boolean trustsSameFile(LaunchRecord now) {
    return trust.stream().findFirst().equals(now.trust.stream().findFirst());
  }

  private static List<String> trust(EtcdSettings settings) throws IOException {
    String file = settings.server().caCert();
    if (file.isEmpty() || !(settings.server().present() || settings.peer().present())) {
      return List.of();
    }
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (String each : Stream.of(file, settings.peer().caCert()).distinct().toList()) {
      Files.copy(Path.of(each), content);
    }
    List<String> digests = new ArrayList<>(List.of(Sha256.of(content.toByteArray())));
    try {
      for (X509Certificate ca : PemFile.read(Path.of(file)).certificates()) {
        digests.add(Sha256.of(ca.getEncoded()));
      }
      return List.copyOf(digests);
    } catch (GeneralSecurityException e) {
      // Keep only the digest of the whole file. The code that uses the CA file reports the error.
      return List.copyOf(digests.subList(0, 1));
    }
  }
}
