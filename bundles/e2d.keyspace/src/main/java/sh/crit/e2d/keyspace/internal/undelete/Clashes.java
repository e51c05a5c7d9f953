package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;
import sh.crit.e2d.keyspace.internal.values.Fields;

/** Finds conflicts: addresses, ports and disks of restored objects that another object uses now. */
final class Clashes {
  private static final int MAX_LINES = 1000;

  /** For each volume type, the fields that identify a disk. */
  private static final List<List<String>> DISKS =
      List.of(
          List.of("csi:22.driver:1", "csi:22.volumeHandle:2"),
          List.of("nfs:5.server:1", "nfs:5.path:2"),
          List.of("hostPath:3.path:1"),
          List.of("local:20.path:1"),
          List.of("gcePersistentDisk:1.pdName:1"),
          List.of("awsElasticBlockStore:2.volumeID:1"));

  /**
   * An address, port or disk that only one object may use.
   *
   * @param place a hash of the node affinity, which distinguishes equal paths on different nodes
   */
  private record Holding(String root, String kind, String value, int place) {}

  private final Map<Holding, Bytes> holders = new HashMap<>();
  private final List<String> lines = new ArrayList<>();
  private long count;

  /**
   * Records what an existing object uses, if it has changed since the restored state or is newer.
   * Not called for objects that will be overwritten.
   */
  void add(ApiObject object) {
    if (object.origin() != Origin.UNCHANGED) {
      holdings(object).forEach(holding -> holders.put(holding, object.key()));
    }
  }

  /** Whether another object uses an address, port or disk of this one. */
  boolean isTaken(ApiObject written) {
    return holdings(written).stream().anyMatch(holders::containsKey);
  }

  /** Records the conflicts of an object that the undelete will write. */
  void check(ApiObject written) {
    for (Holding holding : holdings(written)) {
      if (holders.containsKey(holding) && count++ < MAX_LINES) {
        lines.add(
            written.name()
                + " is restored with the "
                + holding.kind()
                + " "
                + KeyTally.name(Bytes.of(holding.value()))
                + ", which "
                + KeyTally.name(holders.get(holding))
                + " uses now; they conflict until one of them is recreated");
      }
    }
  }

  List<String> lines() {
    List<String> all = new ArrayList<>(lines);
    if (count > MAX_LINES) {
      all.add(
          HumanText.count(
                  count - MAX_LINES,
                  "more address, port or disk is",
                  "more addresses, ports or disks are")
              + " in use");
    }
    return all;
  }

  private static Set<Holding> holdings(ApiObject object) {
    Set<Holding> all = new LinkedHashSet<>();
    if (object.is("services")) {
      hold(all, object, "address", "spec:2.clusterIP:3", "spec:2.clusterIPs:18");
      hold(all, object, "node port", "spec:2.ports:1.nodePort:5", "spec:2.healthCheckNodePort:12");
    } else if (object.is("nodes")) {
      hold(all, object, "pod CIDR", "spec:2.podCIDR:1", "spec:2.podCIDRs:7");
    } else if (object.is("persistentvolumes")) {
      Fields source = object.fields().first("spec:2.:2");
      for (List<String> paths : DISKS) {
        boolean local = paths.get(0).endsWith("path:1");
        int place = local ? object.fields().bytes("spec:2.nodeAffinity:9").hashCode() : 0;
        if (source.has(paths.get(0))) {
          String disk = paths.stream().map(source::text).collect(Collectors.joining(":"));
          all.add(new Holding(object.id().root(), "disk", disk, place));
        }
      }
    }
    return all;
  }

  private static void hold(Set<Holding> all, ApiObject object, String kind, String... paths) {
    Stream.of(paths)
        .flatMap(path -> object.fields().texts(path).stream())
        .filter(value -> !value.matches("|0|None"))
        .forEach(value -> all.add(new Holding(object.id().root(), kind, value, 0)));
  }
}
