package sh.crit.e2d.web.internal.monitor;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.crypto.ClientCertificateView;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PlanView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * Everything that is sent to an open status page when something changes. The page and this record
 * ship in the same OSGi bundle, so they change together.
 *
 * @param version the e2d version
 * @param since when the cause of the headline began, in milliseconds since 1970
 * @param history a token that changes when the timelines or the backups do
 * @param details null while the node starts
 */
record Overview(
    String version,
    String dataDir,
    Headline headline,
    long since,
    String history,
    List<Deletion> deletions,
    List<ClientCertificateView> clients,
    Details details) {
  /**
   * A {@link MassDeletionView} whose name and command are quoted by {@code KeyNames}, so that they
   * can be redacted later.
   */
  record Deletion(
      String scope, String name, long keys, String from, String to, boolean ended, String command) {
    private static final int SHOWN = 10;

    static List<Deletion> latest(List<MassDeletionView> all) {
      return all.stream().limit(SHOWN).map(Deletion::of).toList();
    }

    private static Deletion of(MassDeletionView view) {
      return new Deletion(
          view.scope(),
          KeyNames.quote(view.name()),
          view.keys(),
          view.from(),
          view.to(),
          view.ended(),
          view.command().isEmpty() ? "" : KeyNames.quote(view.command()));
    }
  }

  /**
   * @param etcdProgram the etcd version that this node would start
   * @param upgrade the recommended etcd upgrade; empty for none
   * @param backups null if no backups are configured
   * @param restorable what can be restored from the backup store; null if unknown
   * @param traffic the traffic with the backup store; null if unknown
   * @param secondary the last three for the second store; null without one
   * @param standby null unless the cluster has a standby, is one, or was one
   * @param sick the names of the unhealthy members
   * @param vitals the nodes' measurements, by client URL
   * @param zones the nodes' known zones, by client URL
   * @param companion null unless another tool runs the cluster
   */
  record Details(
      String node,
      String cluster,
      int size,
      List<NodeCard> nodes,
      Assessment assessment,
      List<String> waits,
      List<String> warnings,
      String etcdProgram,
      String upgrade,
      PlanView plan,
      BackupList.Summary backups,
      BackupOutlook.Restorable restorable,
      BackupOutlook.Traffic traffic,
      BackupList.Shown secondary,
      StandbyView standby,
      List<HealthProblem> ailments,
      List<String> sick,
      Map<String, Measurements> vitals,
      Map<String, String> zones,
      CompanionView companion) {

    static Details of(
        ClusterState cluster,
        PlanView plan,
        List<BackupList.Shown> stores,
        Map<String, Measurements> measurements,
        List<NodeInfo> reachable) {
      NodeStatusView status = cluster.status();
      BackupList.Shown first =
          stores.isEmpty() ? new BackupList.Shown(null, null, null) : stores.getFirst();
      List<String> versions =
          cluster.where(NodeCard::answers).stream().map(node -> node.etcd().version()).toList();
      return new Details(
          status.node(),
          status.clusterId(),
          status.requiredClusterSize(),
          cluster.nodes(),
          Triage.judge(status).assessment(),
          status.codedWaits().stream().map(Notice::line).toList(),
          status.codedWarnings().stream().map(Notice::line).toList(),
          cluster.isCompanion() ? "" : status.etcdVersion(),
          cluster.isCompanion() ? "" : dueUpgrade(versions),
          plan,
          first.backups(),
          first.restorable(),
          first.traffic(),
          stores.size() > 1 ? stores.getLast() : null,
          status.standby().orElse(null),
          status.ailments(),
          cluster.where(cluster::isUnhealthy).stream().map(NodeCard::name).toList(),
          measurements,
          zones(status, reachable),
          status.companion().orElse(null));
    }

    /**
     * Returns the zones by client URL. Spare nodes are not in etcd's member list, so the nodes' own
     * reports are used too.
     */
    static Map<String, String> zones(NodeStatusView status, List<NodeInfo> reachable) {
      Map<String, String> zones = new TreeMap<>();
      status.members().forEach(member -> zones.put(member.clientUrl(), member.zone()));
      for (NodeInfo node : reachable) {
        node.machine().ifPresent(its -> zones.put(node.clientUrl(), TimelineEvent.cut(its.zone())));
      }
      zones.values().removeIf(String::isEmpty);
      return zones;
    }

    /**
     * Returns the upgrade to recommend; empty for none. None is recommended for an etcd 3.5 without
     * known problems, such as the bundled one. It needs a later patch release only before an
     * upgrade to 3.6, and the plan of that upgrade says so.
     */
    static String dueUpgrade(List<String> versions) {
      boolean onlyBeforeNextMinor =
          versions.stream().distinct().count() == 1
              && Lineage.knownProblem(versions.get(0)).isEmpty()
              && Lineage.advice(versions.get(0), "3.6.0").isPresent();
      return onlyBeforeNextMinor ? "" : Lineage.due(versions).orElse("");
    }
  }
}
