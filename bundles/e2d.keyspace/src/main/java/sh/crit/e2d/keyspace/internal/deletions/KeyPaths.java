package sh.crit.e2d.keyspace.internal.deletions;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Treats etcd keys as paths, whose directories end in a slash or a colon. A path is a string of a
 * key's first bytes, with one character per byte.
 */
final class KeyPaths {
  /** The maximum length of a path. It covers any Kubernetes key up to the object's name. */
  private static final int MAX = 384;

  private static final int DEEPEST = 6;

  private KeyPaths() {}

  static String of(byte[] key) {
    return new String(key, 0, Math.min(key.length, MAX), StandardCharsets.ISO_8859_1);
  }

  static Bytes bytes(String path) {
    return Bytes.of(path.getBytes(StandardCharsets.ISO_8859_1));
  }

  static String common(String one, String other) {
    int most = Math.min(one.length(), other.length());
    int length = 0;
    while (length < most && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return one.substring(0, length);
  }

  /** The directories of a path, outermost first; only the empty string if the path has none. */
  static List<String> directories(String path) {
    List<String> all = new ArrayList<>();
    for (int i = 1; i < path.length() && all.size() < DEEPEST; i++) {
      if (path.charAt(i) == '/' || path.charAt(i) == ':') {
        all.add(path.substring(0, i + 1));
      }
    }
    return all.isEmpty() ? List.of("") : all;
  }

  /** The innermost directory. */
  static String directory(String path) {
    List<String> all = directories(path);
    return all.get(all.size() - 1);
  }

  /** The parent of the innermost directory, or that directory itself if it is the outermost. */
  static String surroundings(String path) {
    List<String> all = directories(path);
    return all.get(Math.max(0, all.size() - 2));
  }
}
