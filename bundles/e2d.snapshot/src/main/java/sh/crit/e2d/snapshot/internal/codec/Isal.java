package sh.crit.e2d.snapshot.internal.codec;

import com.sun.jna.Function;
import com.sun.jna.NativeLibrary;

/**
 * The functions of Intel's ISA-L (igzip), binary interface 2. Safe for several threads; each
 * structure that is passed to them belongs to one.
 */
record Isal(
    String name,
    Function initialize,
    Function reset,
    Function setDictionary,
    Function deflate,
    Function beginInflating,
    Function inflate) {
  /**
   * Finds the functions.
   *
   * @param name a path, or a name that the system's loader resolves
   * @throws UnsatisfiedLinkError without such a library or one of its functions
   */
  static Isal load(String name) {
    NativeLibrary library = NativeLibrary.getInstance(name);
    return new Isal(
        name,
        library.getFunction("isal_deflate_init"),
        library.getFunction("isal_deflate_reset"),
        library.getFunction("isal_deflate_set_dict"),
        library.getFunction("isal_deflate"),
        library.getFunction("isal_inflate_init"),
        library.getFunction("isal_inflate"));
  }
}
