package sh.crit.e2d.snapshot.internal.codec;

import com.github.luben.zstd.util.Native;
import com.github.luben.zstd.util.ZstdVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Loads zstd's native library, either from e2d's installation or from the copy in this OSGi bundle,
 * which the framework unpacks.
 */
@SuppressWarnings("restricted")
final class ZstdLibrary {
  private static final String ZSTD = "zstd-jni-" + ZstdVersion.VERSION;

  private ZstdLibrary() {}

  /**
   * Returns the path of a native library in e2d's installation. Libraries can always be loaded from
   * there, whereas data and temporary directories may be mounted {@code noexec}.
   *
   * @param name the library's name without the platform's prefix and suffix
   * @return empty if e2d.home is not set, or if there is no library for this machine
   */
  static Optional<Path> library(String name) {
    return Optional.ofNullable(System.getProperty("e2d.home"))
        .map(home -> Path.of(home, "lib", "native", System.getProperty("os.arch")))
        .map(directory -> directory.resolve(System.mapLibraryName(name)).toAbsolutePath())
        .filter(Files::exists);
  }

  /** Loads the library from e2d's installation, and returns whether that succeeded. */
  private static boolean loadInstalled() {
    Optional<Path> library = library(ZSTD);
    if (library.isEmpty()) {
      return false;
    }
    try {
      System.load(library.get().toString());
      return true;
    } catch (UnsatisfiedLinkError e) {
      // This OSGi bundle already loaded the file before an update of the bundle, so it has to load
      // its own copy instead.
      return false;
    }
  }

  /**
   * Loads zstd unless it is already loaded. zstd-jni's own loader is the last resort, because it
   * unpacks the library to the temporary directory, which may be mounted {@code noexec}.
   *
   * @throws LinkageError if there is no library for this machine
   */
  static void load() {
    if (!Native.isLoaded() && !loadByName()) {
      Native.load();
    }
  }

  private static boolean loadByName() {
    try {
      if (!loadInstalled()) {
        System.loadLibrary(ZSTD);
      }
      Native.assumeLoaded();
      return true;
    } catch (UnsatisfiedLinkError e) {
      // Outside of an OSGi framework, as in tests, the library is not on the library path. The
      // caller then loads it from its jar.
      return false;
    }
  }
}
