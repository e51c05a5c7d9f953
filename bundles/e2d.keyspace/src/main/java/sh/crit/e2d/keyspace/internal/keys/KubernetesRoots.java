package sh.crit.e2d.keyspace.internal.keys;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;

/**
 * The roots, which are the key prefixes below which Kubernetes API servers store their objects. The
 * default root is tried even if it was not found.
 *
 * @param found the roots that hold objects, each as {@link KeyText} with a trailing slash
 */
public record KubernetesRoots(List<String> found) {
  /** Only the default root, /registry/. */
  public static final KubernetesRoots DEFAULT = new KubernetesRoots(List.of());

  private static final int MAX_NAMED = 5;

  /** Sorts the longest root first, because roots may be nested. */
  public KubernetesRoots {
    found =
        found.stream()
            .distinct()
            .sorted(Comparator.comparingInt(String::length).reversed().thenComparing(root -> root))
            .toList();
  }

  /** Returns the union with other roots. */
  public KubernetesRoots and(KubernetesRoots others) {
    return new KubernetesRoots(Stream.concat(found.stream(), others.found.stream()).toList());
  }

  /** Parses a key as a Kubernetes object below one of the roots. */
  public Optional<KubernetesKey> object(Bytes key) {
    byte[] name = key.toArray();
    for (String root : found) {
      Optional<KubernetesKey> object = KubernetesKey.of(root, name);
      if (object.isPresent()) {
        return object;
      }
    }
    return KubernetesKey.of(name);
  }

  /**
   * Returns the root to use if the operator specifies none.
   *
   * @throws E2dException BAD_USAGE if there are several roots, and none is the default
   */
  public String impliedRoot() throws E2dException {
    if (found.isEmpty() || found.contains(KubernetesKey.ROOT)) {
      return KubernetesKey.ROOT;
    }
    if (found.size() == 1) {
      return found.get(0);
    }
    throw new E2dException(
        ErrorCode.BAD_USAGE,
        "keys.select",
        "",
        "several API servers keep objects here; add --prefix with one of their prefixes, such as "
            + found.stream()
                .limit(MAX_NAMED)
                .map(KeyNames::quote)
                .collect(Collectors.joining(" or ")));
  }
}
