package sh.crit.e2d.snapshot.internal.faults;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** A cluster with its nodes or companions, and its link to the shared store. */
final class Site {
  final String name;
  final int size;
  final List<SiteNode> nodes = new ArrayList<>();

  /** The prefix of its addresses, which a clone may share with its original. */
  String network;

  SiteData data;
  RetentionPolicy retention = Bench.DEFAULT_RETENTION;
  boolean companions;

  /** Whether changes are recorded. Otherwise a full backup is made every minute. */
  boolean records;

  /** Whether the database is too large to be hashed. */
  boolean large;

  /** Whether its disks were last used on other machines. */
  boolean moved;

  boolean linked = true;
  boolean serves;
  long leader = 1;
  int starts;

  Site(String name, int size, SiteData data, SharedStore store) {
    this.name = name;
    this.network = name;
    this.size = size;
    this.data = data;
    for (int id = 1; id <= size; id++) {
      nodes.add(new SiteNode(this, id, store));
    }
  }

  void startEtcd() {
    data = data.elected();
    starts++;
    serves = true;
  }

  void powerOn() {
    startEtcd();
    nodes.forEach(SiteNode::restart);
  }

  void powerOff() {
    serves = false;
    nodes.forEach(SiteNode::kill);
  }
}
