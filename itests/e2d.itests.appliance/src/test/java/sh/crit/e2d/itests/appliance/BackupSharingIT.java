package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Ports;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.testkit.net.FreePorts;

/** On plain gossip anybody can take part, and announce whatever it likes. */
@Tag("long")
class BackupSharingIT {
  private static final String HOST = ThreeNodes.HOSTS.get(0);

  private static final String COMPONENT = "sh.crit.e2d.gossip.internal.GossipComponent";

  @TempDir Path dir;

  @Test
  void aRunningNodeSendsNoBackupToOneThatOnlyClaimsToRestoreIt() throws Exception {
    Ports ports = Ports.free(ThreeNodes.HOSTS);
    URI store = Files.createDirectories(dir.resolve("store")).resolve("etcd.snapshot").toUri();
    String settings = "snapshot: {file: \"%s\"}%n".formatted(store);
    try (Node node = Node.of(dir.resolve("node"), new Loopback(HOST, ports), settings)) {
      node.run();
      node.awaitServing(1);
      Commands.Result made = node.awaitSuccess("snapshot");
      String backup = made.json().get("id").getAsString();

      String piece = "{\"backup\":\"" + backup + "\",\"offset\":0}";
      HostPort own = new HostPort(HOST, FreePorts.next(HOST));
      Gossip stranger = gossip(own);
      try {
        stranger.publish(claiming(backup, own));
        stranger.seeds(List.of(new HostPort(HOST, ports.gossip())));
        await().until(() -> !stranger.sightings().isEmpty());
        // Only a node that has heard the claim can be deceived by it.
        await().until(() -> node.ask("plan").out().contains("stranger"));

        assertRefused(stranger, "backup", backup);
        assertRefused(stranger, "backup-bytes", piece);
      } finally {
        Method deactivate = stranger.getClass().getDeclaredMethod("deactivate");
        deactivate.setAccessible(true);
        deactivate.invoke(stranger);
      }
    }
  }

  private static void assertRefused(Gossip asker, String topic, String question) {
    NodeInfo node = asker.sightings().get(0).info();
    // Nodes hear each other before they are in one group, and only then take questions.
    Reply reply =
        await()
            .until(
                () -> ((Questions) asker).ask(node, topic, question, Waits.PATIENCE).join(),
                told -> told.outcome() != Outcome.SILENT);

    assertEquals(Outcome.REFUSED, reply.outcome(), reply.text());
    assertTrue(reply.text().contains("only to nodes that restore it"), reply.text());
  }

  private static NodeInfo claiming(String backup, HostPort gossip) {
    Ballot.InitialMember self = new Ballot.InitialMember("stranger", "http://" + gossip);
    BootstrapRecord promise =
        new BootstrapRecord(
            List.of(new Ballot(1, "token", List.of(self), backup, 0, 0, RestoreTerms.NONE)), false);
    return new NodeInfo(
        self.name(),
        "instance",
        self.peerUrl(),
        self.peerUrl(),
        gossip,
        1,
        "token",
        NodeStatus.FOUNDING,
        "",
        false,
        DataDescriptor.absent(),
        promise,
        Optional.empty(),
        List.of(),
        Optional.of(Stance.ACTIVE),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Creates the appliance's own component, as the framework would. */
  private static Gossip gossip(HostPort address) throws ReflectiveOperationException {
    Class<?> settings = Class.forName("sh.crit.e2d.gossip.internal.GossipSettings$Config");
    Object config =
        answering(
            settings,
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "bindHost", "advertisedHost" -> address.host();
                  case "bindPort", "advertisedPort" -> address.port();
                  case "plaintext" -> false;
                  default -> method.getDefaultValue();
                });
    BundleContext context = answering(BundleContext.class, (proxy, method, arguments) -> null);
    return Class.forName(COMPONENT)
        .asSubclass(Gossip.class)
        .getConstructor(BundleContext.class, settings)
        .newInstance(context, config);
  }

  private static <T> T answering(Class<T> type, InvocationHandler answers) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
  }
}
