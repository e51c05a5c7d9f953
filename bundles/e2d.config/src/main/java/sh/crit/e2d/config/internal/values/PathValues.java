package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.common.files.BackupKeyFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.PasswordFile;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.GivenValue.Scalar;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.internal.files.NodeFiles;

/** Reads the configuration keys whose values are paths of files and directories. */
public final class PathValues {
  private static final Pattern VARIABLE =
      Pattern.compile("\\$\\{[^}]*}?|\\{\\{[^}]*}{0,2}|(?<=/)\\$\\w+");

  /** Matches a backup key in place of its file's path. A message must not repeat it. */
  private static final Pattern KEY = Pattern.compile("\\s*([\\w+/-]{43,}=+|\\p{XDigit}{64,})\\s*");

  private PathValues() {}

  public static Path dataDir(ValueParser values, Key<?> key) {
    Path path = path(values, key).orElseThrow();
    if (path.getNameCount() == 0) {
      values
          .draft()
          .scalar(key)
          .ifPresent(
              value -> values.refuse(key, value, "is the root directory; write another directory"));
    }
    return path;
  }

  /** Reads the path of a file. A missing file only causes a warning, so the node still starts. */
  public static Optional<Path> expectedFile(ValueParser values, Key<?> key) {
    Optional<Path> path = path(values, key);
    path.ifPresent(
        file -> warnOfUnreadable(values, values.draft().scalar(key).orElseThrow(), file));
    return path;
  }

  /**
   * Reads the path of a file that must already contain a password, because a new cluster never
   * becomes ready without it.
   */
  public static Optional<Path> passwordFile(ValueParser values, Key<?> key) {
    Optional<Path> path = path(values, key);
    if (path.isPresent()) {
      try {
        PasswordFile.read(path.get());
      } catch (IOException e) {
        values.refuse(
            key,
            path.get() + " is unusable: " + FileErrors.reason(e) + "; write the password into it");
      }
    }
    return path;
  }

  /**
   * Reads the path of a file that must already contain backup keys. A node with data only warns,
   * because its etcd must start even if a secret store is late after an outage.
   */
  static Optional<Path> keyFile(ValueParser values, Key<?> key) {
    if (values
        .draft()
        .scalar(key)
        .filter(value -> KEY.matcher(value.text()).matches())
        .isPresent()) {
      values.refuse(key, "looks like a key; write the key into a file, and the file's path here");
      return Optional.empty();
    }
    Optional<Path> path = path(values, key);
    if (path.isPresent()) {
      try {
        BackupKeyFile.read(path.get());
      } catch (IOException e) {
        if (Files.exists(new NodeFiles(values.get(Keys.DATA_DIR)).member())) {
          values.warn(key, e.getMessage());
        } else {
          values.refuse(key, e.getMessage());
        }
      }
    }
    return path;
  }

  /**
   * Reads a path and makes it absolute. A relative path in a configuration file is resolved against
   * that file's directory. A relative path from any other source is rejected, because it would
   * depend on the working directory.
   */
  static Optional<Path> path(ValueParser values, Key<?> key) {
    values.draft().scalar(key).ifPresent(value -> warnOfVariable(values, value));
    Optional<Path> base = values.draft().scalar(key).flatMap(value -> directory(value.origin()));
    Optional<Path> fallback =
        Optional.of(key.fallback()).filter(text -> !text.isEmpty()).map(Path::of);
    return values.parsed(key, fallback, text -> Optional.of(absolute(text, base)));
  }

  /**
   * Returns the absolute form of a path that is only one part of a key's value.
   *
   * @throws IllegalArgumentException if the path is invalid; the message says why
   */
  static Path absolute(Scalar value) {
    return absolute(value.text(), directory(value.origin()));
  }

  /**
   * Warns if a file cannot be read. This is not an error, because another application may create
   * the file later.
   */
  static void warnOfUnreadable(ValueParser values, Scalar value, Path file) {
    if (Files.isDirectory(file)) {
      values.problems().warn(value.origin(), file + " is a directory; write the path of a file");
    } else if (Files.notExists(file)) {
      values
          .problems()
          .warn(value.origin(), file + " does not exist; create it, or write another path");
    } else if (!Files.isReadable(file)) {
      values
          .problems()
          .warn(
              value.origin(),
              file + " cannot be read by the user " + System.getProperty("user.name"));
    }
  }

  static Path absolute(String text, Optional<Path> base) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("is empty; write a path");
    }
    if (text.equals("~") || text.startsWith("~/")) {
      throw new IllegalArgumentException(
          "begins with ~, which only a shell understands; write "
              + MessageText.printable(System.getProperty("user.home") + text.substring(1)));
    }
    if (text.startsWith("$")) {
      throw new IllegalArgumentException(
          "begins with a shell variable, which is not replaced; write the whole path");
    }
    try {
      Path path = Path.of(text);
      if (!path.isAbsolute() && base.isEmpty()) {
        throw new IllegalArgumentException("is relative; write an absolute path");
      }
      return base.map(directory -> directory.resolve(path)).orElse(path).normalize();
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("is not a path; remove the unusual characters", e);
    }
  }

  /**
   * Warns if a value contains an unexpanded shell or template variable, because all nodes may then
   * use the same location.
   */
  static void warnOfVariable(ValueParser values, Scalar value) {
    if (VARIABLE.matcher(value.text()).find()) {
      values
          .problems()
          .warn(value.origin(), "holds a variable, which is not replaced; write its value");
    }
  }

  /**
   * Returns the directory of the configuration file that set a value; empty if the value came from
   * the environment or standard input.
   */
  private static Optional<Path> directory(ValueOrigin origin) {
    try {
      Path source = Path.of(origin.source());
      return source.isAbsolute() ? Optional.ofNullable(source.getParent()) : Optional.empty();
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** Reads the path of a file that must exist and be readable. */
  static Optional<Path> file(ValueParser values, Key<?> key) {
    Optional<Path> path = path(values, key);
    path.ifPresent(file -> check(values, key, file));
    return path;
  }

  private static void check(ValueParser values, Key<?> key, Path file) {
    Scalar value = values.draft().scalar(key).orElseThrow();
    String right = "; write the path of an existing PEM file that this user can read";
    if (Files.isDirectory(file)) {
      values.refuse(key, value, "is a directory" + right);
    } else if (Files.notExists(file)) {
      values.refuse(key, value, "does not exist" + right);
    } else if (!Files.isReadable(file)) {
      String user = System.getProperty("user.name");
      values.refuse(
          key, value, "cannot be read by the user " + user + "; make that user its owner");
    }
  }
}
