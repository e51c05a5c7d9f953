package sh.crit.e2d.keyspace.internal.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.SortedMap;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;

/**
 * Looks up saved control plane files by their absolute paths. The paths are kept as strings,
 * because they may come from a tampered backup.
 */
final class HostFileSet {
  private final SortedMap<String, Bytes> files;

  HostFileSet(SortedMap<String, Bytes> files) {
    this.files = files;
  }

  static String parent(String path) {
    return StaticPod.clean(path + "/..");
  }

  Stream<String> paths() {
    return files.keySet().stream().map(name -> "/" + name);
  }

  boolean has(String path) {
    return files.containsKey(path.substring(1));
  }

  /** Returns the content of a file, or an empty array if the file is missing. */
  byte[] bytes(String path) {
    return has(path) ? files.get(path.substring(1)).toArray() : new byte[0];
  }

  String text(String path) {
    return new String(bytes(path), UTF_8);
  }
}
