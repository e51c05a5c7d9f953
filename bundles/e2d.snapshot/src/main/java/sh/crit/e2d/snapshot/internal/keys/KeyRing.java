package sh.crit.e2d.snapshot.internal.keys;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.BackupKey;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.OpenedInputStream;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/**
 * The backup keys of a node: those of {@code snapshot.keyFile}, and then those of {@code
 * tls.caKey}. All of them decrypt, and one encrypts. Each call reads the files again, so a rotation
 * needs no restart. Thread-safe.
 */
public final class KeyRing {
  private final SnapshotCipher cipher;
  private final Optional<KeyFileReader> file;
  private final Optional<Path> caKey;
  private final boolean fileEncrypts;
  private volatile MemberKeys members = MemberKeys.UNKNOWN;
  private volatile Supplier<Optional<String>> stored = Optional::empty;

  /**
   * @param format the format of new backups. With {@link SealFormat#E2D}, the CA key encrypts
   *     everything, and the key file only decrypts
   */
  public KeyRing(
      SnapshotCipher cipher, Optional<Path> keyFile, Optional<Path> caKey, SealFormat format) {
    this.cipher = cipher;
    this.file = keyFile.map(path -> new KeyFileReader(cipher, path));
    this.caKey = caKey;
    this.fileEncrypts = keyFile.isPresent() && format == SealFormat.SEALED;
  }

  /** Returns the keys of a node without a key file. */
  public static KeyRing of(SnapshotCipher cipher, Optional<Path> caKey) {
    return new KeyRing(cipher, Optional.empty(), caKey, SealFormat.SEALED);
  }

  public SnapshotCipher cipher() {
    return cipher;
  }

  /** Whether a key for new backups is configured. */
  public boolean canEncrypt() {
    return fileEncrypts || caKey.isPresent();
  }

  /** Whether the key for new backups comes from the key file, and so depends on the members. */
  public boolean rotates() {
    return fileEncrypts;
  }

  /** Sets the source of the ID of the key that encrypts the newest backup. */
  public void follow(Supplier<Optional<String>> newestKey) {
    stored = newestKey;
  }

  public MemberKeys members() {
    return members;
  }

  public void update(MemberKeys announced) {
    members = announced;
  }

  /** Returns the IDs of the keys that decrypt the format. */
  public List<String> ids(SealFormat format) throws E2dException {
    return ids(format == SealFormat.SEALED ? all() : ofCa().stream().limit(1).toList());
  }

  private static List<String> ids(List<BackupKey> keys) {
    return keys.stream().map(BackupKey::id).toList();
  }

  private List<BackupKey> all() throws E2dException {
    List<BackupKey> keys = new ArrayList<>(file.isPresent() ? file.get().keys() : List.of());
    keys.addAll(ofCa());
    return keys;
  }

  private List<BackupKey> ofCa() throws E2dException {
    return caKey.isPresent() ? cipher.keysOf(caKey.get()) : List.of();
  }

  /**
   * Returns the key for a new object.
   *
   * @param object the object's name, for messages
   */
  public BackupKey current(String object) throws E2dException {
    return preferring(Optional.empty(), object);
  }

  /** Returns the key with the given ID if it is configured, and otherwise the current one. */
  public BackupKey preferring(Optional<String> id, String object) throws E2dException {
    if (!canEncrypt()) {
      throw noKey(object);
    }
    List<BackupKey> keys = fileEncrypts ? all() : ofCa();
    List<String> ids = ids(keys);
    String chosen =
        id.filter(ids::contains)
            .orElseGet(() -> fileEncrypts ? members.choose(ids, stored.get()) : ids.getFirst());
    return keys.get(ids.indexOf(chosen));
  }

  /** Returns a warning if a rotation waits for members, or if members lack the key in use. */
  public Optional<String> rotationProblem() throws E2dException {
    List<String> ids = ids(all());
    MemberKeys now = members;
    return now.problem(ids.getFirst(), now.choose(ids, stored.get()));
  }

  /** Returns a warning if the key file was unusable at its last use. Does not read the file. */
  public Optional<String> fileProblem() {
    return file.flatMap(KeyFileReader::problem);
  }

  /** See {@link SnapshotCipher#sealAsE2d}. */
  public FinishingOutputStream sealAsE2d(long plainBytes, OutputStream to)
      throws E2dException, IOException {
    return cipher.sealAsE2d(caKey.orElseThrow(), plainBytes, to);
  }

  /** See {@link SnapshotCipher#open} and {@link SnapshotCipher#openE2d}. */
  public OpenedInputStream open(SealFormat format, String object, InputStream sealed)
      throws E2dException, IOException {
    if (caKey.isEmpty() && file.isEmpty()) {
      throw noKey(object);
    } else if (format == SealFormat.SEALED) {
      return cipher.open(all(), object, sealed);
    }
    String what =
        "is encrypted in the format e2d, which needs a CA key; set caKey to the CA key of the cluster that wrote it";
    return cipher.openE2d(caKey.orElseThrow(() -> unconfigured(object, what)), object, sealed);
  }

  private static E2dException noKey(String object) {
    return unconfigured(object, "is encrypted, but no key is configured" + BackupKey.REMEDY);
  }

  private static E2dException unconfigured(String object, String what) {
    return new UnusableObjectException(ErrorCode.BAD_CONFIGURATION, object, what).error();
  }
}
