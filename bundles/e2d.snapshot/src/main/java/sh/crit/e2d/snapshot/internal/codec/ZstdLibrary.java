package sh.crit.e2d.snapshot.internal.codec;

import com.github.luben.zstd.util.Native;
import com.github.luben.zstd.util.ZstdVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Loads the native library of zstd, from e2d's installation or from where the OSGi framework
 * unpacks this bundle's copy.
 */
@SuppressWarnings("restricted")
final class ZstdLibrary {
  private static final String ZSTD = "zstd-jni-" + ZstdVersion.VERSION;

  private ZstdLibrary() {}

  /**
   * The path of a native library in e2d's installation. It can always be loaded from there, whereas
   * data and temporary directories may be mounted {@code noexec}.
   *
   * @param name the name without the system's prefix and suffix
   * @return empty outside of e2d, and if there is no library for this machine
   */
  static Optional<Path> library(String name) {
    return Optional.ofNullable(System.getProperty("e2d.home"))
        .map(home -> Path.of(home, "lib", "native", System.getProperty("os.arch")))
        .map(directory -> directory.resolve(System.mapLibraryName(name)).toAbsolutePath())
        .filter(Files::exists);
  }

  /** Loads the library from e2d's files; returns whether that was possible. */
  private static boolean loadInstalled() {
    Optional<Path> library = library(ZSTD);
    if (library.isEmpty()) {
      return false;
    }
    try {
      System.load(library.get().toString());
      return true;
    } catch (UnsatisfiedLinkError e) {
      // This OSGi bundle already loaded that file before the bundle was updated, so it has to load
      // a copy instead.
      return false;
    }
  }

  /**
   * Loads zstd, once. The library's own loader would unpack it to the temporary directory, which
   * may be mounted {@code noexec}.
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
      // Outside of a framework, as in tests, the library is not on a path, and is loaded from its
      // jar.
      return false;
    }
  }
}
