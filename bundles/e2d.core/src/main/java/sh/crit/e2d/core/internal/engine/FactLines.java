package sh.crit.e2d.core.internal.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/** Formats an observation as readable text: one line for each fact, with its source and age. */
final class FactLines {
  private static final long TENTH = 100_000_000L;

  private FactLines() {}

  static List<String> of(Observation seen, long nowNanos) {
    List<String> lines = new ArrayList<>();
    lines.add(line("data", seen.etcd().data(), FactLines::data, nowNanos));
    lines.add("etcd: " + process(seen.etcd().process()));
    lines.add(line("cluster", seen.cluster(), FactLines::cluster, nowNanos));
    lines.add(line("discovery", seen.peers().discovered(), Object::toString, nowNanos));
    PlatformReport platform = seen.peers().platform();
    if (!platform.equals(PlatformReport.NONE)) {
      lines.add(line("machines", platform.machines(), FactLines::machines, nowNanos));
    }
    lines.add(line("backup", seen.backup(), FactLines::backup, nowNanos));
    seen.state()
        .bootstrap()
        .current()
        .ifPresent(b ->
            lines.add(
                "promise: "
                    + b.name()
                    + (b.restores() ? " with backup " + b.backup() : "")
                    + (seen.state().bootstrap().committed() ? ", committed" : ", not committed")));
    for (PeerSighting sighting : seen.peers().sightings()) {
      lines.add(
          "peer "
              + peer(sighting.info())
              + " (gossip, "
              + age(sighting.lastSeenNanos(), nowNanos)
              + ")");
    }
    return lines;
  }

  private static <T> String line(String what, Fact<T> fact, Function<T, String> say, long now) {
    String value = fact.value().map(say).orElseGet(() -> "unknown: " + fact.problem());
    return what + ": " + value + " (" + fact.source() + ", " + age(fact.atNanos(), now) + ")";
  }

  private static String age(long then, long now) {
    long tenths = (Math.max(0, now - then) + TENTH / 2) / TENTH;
    return tenths / 10 + "." + tenths % 10 + " s ago";
  }

  private static String data(DataDescriptor d) {
    String state = d.state().name().toLowerCase(Locale.ROOT);
    if (!d.isIntact()) {
      return d.detail().isEmpty() ? state : state + ", " + d.detail();
    }
    return state
        + ", cluster "
        + HexId.format(d.clusterId())
        + ", member "
        + HexId.format(d.memberId())
        + ", term "
        + d.term()
        + ", index "
        + d.index()
        + ", revision "
        + d.revision();
  }

  private static String backup(BackupState backup) {
    return backup.kind().name().toLowerCase(Locale.ROOT)
        + backup.newest().map(o -> " " + o.id()).orElse("");
  }

  private static String process(EtcdProcessState p) {
    String exit =
        p.lastExit()
            .map(e ->
                "; last exit: "
                    + e.reason().name().toLowerCase(Locale.ROOT)
                    + (e.detail().isEmpty() ? "" : ", " + e.detail()))
            .orElse("");
    return (p.running()
            ? "runs, pid " + p.pid() + (p.adopted() ? ", adopted" : "")
            : "does not run")
        + exit;
  }

  private static String cluster(ClusterReading c) {
    return HexId.format(c.clusterId())
        + " with quorum, "
        + HumanText.count(c.voters(), "voter")
        + " of "
        + HumanText.count(c.members().size(), "member")
        + ", read at "
        + c.endpoint();
  }

  private static String peer(NodeInfo p) {
    return p.name()
        + " at "
        + p.gossip()
        + ": "
        + p.status().name().toLowerCase(Locale.ROOT)
        + ", data "
        + data(p.data())
        + (p.etcdRunning() ? ", etcd runs" : "")
        + p.backup().flatMap(BackupState::newest).map(b -> ", reads backup " + b.id()).orElse("")
        + p.stance()
            .filter(s -> s != Stance.ACTIVE)
            .map(s -> ", " + s.name().toLowerCase(Locale.ROOT))
            .orElse("");
  }

  private static String machines(List<CloudMachine> all) {
    return all.stream()
        .map(m ->
            m.id()
                + (m.host().isEmpty() ? "" : " at " + m.host())
                + " "
                + m.state().name().toLowerCase(Locale.ROOT))
        .toList()
        .toString();
  }
}
