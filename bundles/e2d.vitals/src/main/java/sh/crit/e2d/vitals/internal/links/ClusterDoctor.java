package sh.crit.e2d.vitals.internal.links;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.doctor.DiskCheck;
import sh.crit.e2d.doctor.LimitChecks;
import sh.crit.e2d.doctor.LinkChecks;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.Measurements.Timers;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.node.PlatformCheck;

/**
 * Runs the checks of {@code e2d doctor} on this running node, and collects the findings of the
 * other nodes.
 *
 * <p>A node that does not answer in time is reported as failed. If a node's etcd is not running,
 * its peer and client ports are reported as unchecked. A discovered address at which no node is
 * reachable is a warning while the cluster serves clients, and a failure otherwise.
 */
public final class ClusterDoctor implements Doctor, AutoCloseable {
  static final String TOPIC = "doctor";
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  private final Gossip gossip;
  private final Questions questions;
  private final Settings settings;
  private final LongSupplier etcdPid;
  private final PlatformCheck platform;
  private final DiskCheck disk;
  private final Gossip.Subscription answering;

  /** The part of the configuration that the checks need. */
  public record Settings(NodeFiles files, Timers timers, long quotaBytes) {}

  /**
   * Starts answering the requests of other nodes.
   *
   * @param etcdPid supplies the process ID of etcd, or 0 while no etcd runs
   */
  public ClusterDoctor(
      Gossip gossip,
      Questions questions,
      Settings settings,
      LongSupplier etcdPid,
      PlatformCheck platform) {
    this.gossip = gossip;
    this.questions = questions;
    this.settings = settings;
    this.etcdPid = etcdPid;
    this.platform = platform;
    this.disk = new DiskCheck(settings.files().home(), settings.timers());
    this.answering =
        questions.answer(TOPIC, Questions.Asker.ANYBODY, text -> Gsons.COMPACT.toJson(own()));
  }

  @Override
  public DoctorView examine() {
    List<CompletableFuture<List<Finding>>> parts = new ArrayList<>(List.of(begin(this::own)));
    for (OtherNode other : OtherNode.all(gossip)) {
      if (!other.name().isEmpty()) {
        parts.add(begin(() -> ask(other)));
      }
    }
    return new DoctorView(true, join(parts));
  }

  private List<Finding> ask(OtherNode other) {
    Questions.Reply reply =
        other
            .info()
            .map(info -> questions.ask(info, TOPIC, "", TIMEOUT).join())
            .orElse(Questions.Reply.of(Questions.Outcome.SILENT, "has not been reachable"));
    return switch (reply.outcome()) {
      case ANSWERED -> parse(other, reply.text());
      case SILENT -> missing(other, Result.FAILED, reply.text(), "run e2d doctor there");
      case REFUSED -> missing(other, Result.UNCHECKED, reply.text(), "run e2d doctor there");
      case UNKNOWN ->
          missing(
              other,
              Result.UNCHECKED,
              reply.text(),
              "upgrade e2d there, or try again if it has just started");
    };
  }

  private static List<Finding> parse(OtherNode other, String answer) {
    try {
      return List.of(Gsons.COMPACT.fromJson(answer, Finding[].class));
    } catch (RuntimeException e) {
      // Catch all runtime exceptions, because Gson also propagates those of Finding's constructor.
      return missing(other, Result.UNCHECKED, "gave an unreadable answer", "run e2d doctor there");
    }
  }

  private static List<Finding> missing(OtherNode other, Result result, String why, String remedy) {
    return List.of(
        new Finding(
            other.name(),
            "nodes",
            result,
            other.name()
                + " "
                + why
                + ", so its machine and its outgoing connections were not checked",
            remedy));
  }

  private List<Finding> own() {
    String node = gossip.published().map(NodeInfo::name).orElse("this node");
    long pid = etcdPid.getAsLong();
    LimitChecks limits =
        pid == 0
            ? LimitChecks.of(node, ProcessHandle.current().pid(), "e2d")
            : LimitChecks.of(node, pid, "etcd");
    List<CompletableFuture<List<Finding>>> parts = new ArrayList<>();
    parts.add(
        begin(() -> List.of(disk.run(node), limits.memory(settings.quotaBytes()), limits.files())));
    parts.add(begin(() -> platform.findings(node)));
    List<OtherNode> others =
        OtherNode.all(gossip).stream().filter(other -> !other.ports().isEmpty()).toList();
    others.forEach(other -> parts.add(begin(() -> link(node, other))));
    List<Finding> findings = new ArrayList<>(join(parts));
    int size = gossip.published().map(NodeInfo::requiredClusterSize).orElse(1);
    if (others.size() + 1 < size) {
      findings.add(
          new Finding(
              node,
              "nodes",
              Result.UNCHECKED,
              "knows only %d of %d nodes".formatted(others.size() + 1, size),
              "start the other nodes, and check which ones e2d discover finds"));
    }
    return findings;
  }

  private List<Finding> link(String node, OtherNode other) {
    LinkChecks checks = new LinkChecks(node, settings.timers(), other.name(), other.ports());
    List<Finding> findings =
        new ArrayList<>(checks.network(port -> port == Port.GOSSIP || !other.mayRefuse()));
    if (other.info().isEmpty()) {
      return unseen(checks, findings);
    }
    if (!other.info().get().etcdRunning()) {
      findings.add(
          new Finding(
              node,
              "ports",
              Result.UNCHECKED,
              "the peer and client ports of "
                  + other.name()
                  + " were not tried, because its etcd does not run",
              "see e2d status there, and try again when etcd runs"));
    }
    findings.add(checks.clock(() -> ClockQuestion.ask(questions, other)));
    return findings;
  }

  /**
   * Reports a discovered address at which no node is reachable. While the cluster serves clients,
   * this is only a warning, because peer lists often still contain a machine that was replaced.
   */
  private List<Finding> unseen(LinkChecks checks, List<Finding> network) {
    if (!checks.ports().containsKey(Port.GOSSIP)) {
      return network;
    }
    boolean serves =
        gossip.published().filter(self -> self.status() == NodeStatus.RUNNING).isPresent();
    Finding silence =
        new Finding(
            checks.node(),
            "nodes",
            Result.FAILED,
            "discovery finds " + checks.label() + ", but no reachable node advertises that address",
            "run e2d doctor and e2d status there, or remove it from discovery if it is gone");
    return Stream.concat(network.stream(), Stream.of(silence))
        .map(each ->
            serves && each.result() == Result.FAILED
                ? new Finding(
                    each.node(), each.check(), Result.WARNING, each.detail(), each.remedy())
                : each)
        .toList();
  }

  private static CompletableFuture<List<Finding>> begin(Supplier<List<Finding>> checks) {
    return CompletableFuture.supplyAsync(
        checks, task -> DaemonThreads.named("e2d-doctor").newThread(task).start());
  }

  private static List<Finding> join(List<CompletableFuture<List<Finding>>> parts) {
    return parts.stream().flatMap(part -> part.join().stream()).toList();
  }

  @Override
  public void close() {
    answering.close();
  }
}
