package sh.crit.e2d.keyspace.internal.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.SortedMap;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;

/** Finds saved files by their absolute paths. Paths stay text, because they may be forged. */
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

  /** Returns no bytes for a missing file. */
  byte[] bytes(String path) {
    return has(path) ? files.get(path.substring(1)).toArray() : new byte[0];
  }

  String text(String path) {
    return new String(bytes(path), UTF_8);
  }
}
