package sh.crit.e2d.itests.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.api.Member;
import io.grpc.StatusRuntimeException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.net.Network;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** The first hour of a cluster on {@link EverydayMachines}, in namespaces of its own. */
final class EverydayCluster {
  static final String RESTORED = "restored after the loss of all disks";

  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final List<EverydayMachines> MACHINES = List.of(EverydayMachines.values());

  private EverydayCluster() {}

  /** The argument is the unpacked appliance. */
  public static void main(String[] words) throws Exception {
    PrintStream out = System.out;
    Path home = Path.of(words[0]);
    Path dir = Files.createTempDirectory("e2d-everyday");
    out.println("files in " + dir + " until the end");
    try (ChaosCluster cluster = new ChaosCluster(new Network(), home, dir, 4, 3, DEADLINE);
        StoreBehindProxy store = new StoreBehindProxy(dir)) {
      List<ChaosNode> nodes = cluster.first(MACHINES.size());
      String template = cloneTemplate(cluster.nodes().get(3), nodes);
      for (int i = 0; i < nodes.size(); i++) {
        MACHINES.get(i).build(nodes.get(i), home, dir, store);
        assertShown(MACHINES.get(i), nodes.get(i), store);
      }
      start(nodes, template, out);
      nodes.get(0).endpoint().put("kept", "by the backup", DEADLINE);
      for (ChaosNode node : nodes) {
        Waits.until("a backup by " + node.name(), () -> node.order("snapshot"));
      }
      nodes.forEach(ChaosNode::powerOff);
      nodes.forEach(ChaosNode::wipe);
      start(nodes, template, out);
      assertEquals(1, nodes.get(2).endpoint().get("kept", DEADLINE).getCount());
    }
    Trees.delete(dir);
    out.println(RESTORED);
    System.exit(0);
  }

  /**
   * One clone is made when the template has only been started, the others when it has bootstrapped
   * a cluster of one, as it does with the configuration of the packages.
   *
   * @return the name of its node
   */
  private static String cloneTemplate(ChaosNode template, List<ChaosNode> clones) {
    template.run();
    Waits.until("a first start", template::hasState);
    template.powerOff();
    clones.get(0).copyDisk(template);
    // The node remembers the size and the store of its first start.
    template.configure("host: 127.0.0.1\ncluster: {size: 1}\nsnapshot: {file: 'off'}");
    template.run();
    // On a busy machine the first start may have served already.
    Waits.until("a cluster of one", () -> template.hasServed() && answers(template));
    String name = template.endpoint().members(DEADLINE).getMembers(0).getName();
    template.powerOff();
    clones.stream().skip(1).forEach(clone -> clone.copyDisk(template));
    return name;
  }

  private static boolean answers(ChaosNode node) {
    try {
      return node.endpoint().members(DEADLINE).getMembersCount() > 0;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private static void assertShown(
      EverydayMachines machine, ChaosNode node, StoreBehindProxy store) {
    String shown = node.e2d("config", "show").output();
    assertLine(shown, "host", machine.told, machine.origin);
    for (String variable : machine.proxy(store)) {
      assertLine(shown, variable.split("=\\.?", 2));
    }
  }

  private static void assertLine(String text, String... parts) {
    assertTrue(
        text.lines()
            .filter(line -> line.startsWith(parts[0] + " "))
            .anyMatch(line -> Stream.of(parts).allMatch(line::contains)),
        List.of(parts) + " is not in\n" + text);
  }

  /** Each start returns when its node serves, and advises nothing that destroys on the way. */
  private static void start(List<ChaosNode> nodes, String template, PrintStream out) {
    List<CompletableFuture<Commands.Result>> starts =
        nodes.stream()
            .map(n ->
                CompletableFuture.supplyAsync(() -> n.e2d("start"), r -> new Thread(r).start()))
            .toList();
    for (int i = 0; i < nodes.size(); i++) {
      Commands.Result started = starts.get(i).join();
      out.print(started.output());
      if (started.exit() == 1) {
        // The command does not wait for peers that start slowly, but its node does.
        Waits.until(nodes.get(i).name() + " to serve", nodes.get(i).endpoint()::serves);
      } else {
        assertEquals(0, started.exit());
      }
      assertFalse(started.output().matches("(?s).*(bootstrap --new|e2d recover).*"));
      nodes.get(i).endpoint().get("any", DEADLINE);
    }
    List<Member> members = nodes.get(0).endpoint().members(DEADLINE).getMembersList();
    Set<String> names = members.stream().map(Member::getName).collect(Collectors.toSet());
    assertEquals(nodes.size(), names.size(), names.toString());
    assertFalse(names.contains(template), names.toString());
    assertEquals(
        MACHINES.stream().map(machine -> "http://" + machine.told + ":2380").sorted().toList(),
        members.stream().flatMap(member -> member.getPeerURLsList().stream()).sorted().toList());
  }
}
