package sh.crit.e2d.keyspace.internal.usage;

import java.nio.charset.StandardCharsets;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KeyText;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;

/**
 * Divides keys into groups. Here a key is a string with one character for each of its bytes, which
 * is cheap to cut and to compare.
 */
final class Prefixes {
  /** The maximum length of a group's name after the prefix. A key may be a megabyte long. */
  private static final int MAX_PART = 512;

  private Prefixes() {}

  static String raw(Bytes key) {
    return new String(key.toArray(), StandardCharsets.ISO_8859_1);
  }

  static Bytes bytes(String raw) {
    return Bytes.of(raw.getBytes(StandardCharsets.ISO_8859_1));
  }

  static String text(String raw) {
    return KeyText.of(bytes(raw));
  }

  /**
   * Returns the name of the key's group under a prefix of the given length. The name is the key up
   * to the end of its Kubernetes resource, or else up to the next slash or colon, or else the whole
   * key.
   */
  static String part(String key, int prefixLength) {
    int resource = KubernetesKey.resourcePrefixLength(key);
    int end = resource > prefixLength ? resource : afterSeparator(key, prefixLength);
    return cut(end == 0 ? key : key.substring(0, end), prefixLength);
  }

  /** Returns 0 if the key has no further separator. */
  private static int afterSeparator(String key, int prefixLength) {
    for (int i = Math.max(1, prefixLength); i < key.length(); i++) {
      if (key.charAt(i) == '/' || key.charAt(i) == ':') {
        return i + 1;
      }
    }
    return 0;
  }

  static String cut(String key, int prefixLength) {
    return key.substring(0, Math.min(key.length(), prefixLength + MAX_PART));
  }
}
