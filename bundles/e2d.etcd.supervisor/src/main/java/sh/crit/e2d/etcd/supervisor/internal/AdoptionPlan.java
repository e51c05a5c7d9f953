package sh.crit.e2d.etcd.supervisor.internal;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.common.etcd.EtcdQuota;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * The effects of e2d's first start on the data of an etcd that it did not manage.
 *
 * @param dataVersion the cluster version in the database; empty if it has none
 * @param etcdVersion the version of the etcd that would start
 * @param size the size of the database file
 * @param flags the flags in {@code etcd.flags}
 */
record AdoptionPlan(String dataVersion, String etcdVersion, long size, List<String> flags) {

  private static final long GIB = 1L << 30;

  boolean upgrades() {
    return !dataVersion.equals(ClusterVersion.UNDECIDED)
        && Lineage.isLaterLine(etcdVersion, dataVersion);
  }

  boolean skipsVersion() {
    return upgrades() && !Lineage.isNextLine(etcdVersion, dataVersion);
  }

  boolean exceedsQuota() {
    return size >= PreviousQuota.bytes(flags);
  }

  /** Returns the flag for a quota in whole GiB that lets the database grow by at least half. */
  String quotaFlag() {
    return "--" + EtcdQuota.FLAG + "=" + ((size + size / 2) / GIB + 1) * GIB;
  }

  String keepVersion() {
    return "set etcd.binary to an etcd " + Lineage.line(dataVersion);
  }

  /** Returns the one-line message that says why the start is refused, and how to fix that. */
  String refusal() {
    List<String> causes = new ArrayList<>();
    List<String> remedies = new ArrayList<>();
    if (upgrades()) {
      causes.add("etcd " + etcdVersion + " would upgrade it from " + Lineage.line(dataVersion));
      remedies.add(keepVersion());
    }
    if (exceedsQuota()) {
      causes.add(
          "its database of %s exceeds the quota of %s, which would stop all writes"
              .formatted(HumanText.size(size), HumanText.size(PreviousQuota.bytes(flags))));
      remedies.add("set the old etcd's " + EtcdQuota.FLAG + " in etcd.flags");
    }
    return WaitingState.ADOPTION
        .of(String.join(", and ", causes), String.join(" and ", remedies))
        .line();
  }

  /** Returns the effects that the operator has to confirm, if any. */
  List<String> effects() {
    List<String> effects = new ArrayList<>();
    if (upgrades()) {
      String old = Lineage.line(dataVersion);
      effects.add(
          "etcd %s upgrades the data of %s; when all members run it, the old etcd cannot start on the data any more"
              .formatted(etcdVersion, old));
      effects.add(
          "e2d takes no backup first, and does not check that all members run a patch release of %s that allows the upgrade"
              .formatted(old));
      Lineage.knownProblem(etcdVersion).ifPresent(effects::add);
    }
    if (exceedsQuota()) {
      effects.add(
          "etcd runs with %s while its database exceeds the configured quota; set that flag in etcd.flags on all nodes"
              .formatted(quotaFlag()));
    }
    if (!effects.isEmpty()) {
      effects.add(
          "the old etcd's flags, such as max-request-bytes, apply only if they are in etcd.flags");
    }
    return effects;
  }
}
