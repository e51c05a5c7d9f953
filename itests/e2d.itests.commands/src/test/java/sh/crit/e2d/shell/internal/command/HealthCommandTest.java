package sh.crit.e2d.shell.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.osgi.NodeHealthView;
import sh.crit.e2d.core.internal.osgi.Nodes;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.shell.internal.FakeCommands;
import sh.crit.e2d.shell.internal.FakeNodeService;
import sh.crit.e2d.shell.internal.FakeNodes;
import sh.crit.e2d.shell.internal.SampleViews;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.TextLayout;

class HealthCommandTest {
  private final FakeNodes nodes = new FakeNodes();
  private final FakeCommands services = new FakeCommands();

  @BeforeEach
  void bind() {
    services.add(NodeService.class, new FakeNodeService());
    services.add(Nodes.class, nodes);
    nodes.all.add(NodeHealthView.of("alpha", SampleViews.health(true)));
    nodes.all.add(NodeHealthView.of("1e5", SampleViews.health(false)));
    nodes.all.add(NodeHealthView.unresponsive("gamma", "cannot be reached; last heard 40 s ago"));
  }

  private CommandResult<?> ask(String line) throws CommandFailure {
    return services.ask(List.of(line.split(" ", -1)), progress -> {});
  }

  @Test
  void listsEveryNodeWithItsChecks() throws CommandFailure {
    CommandResult<?> all = ask("health --all");

    assertEquals(1, all.exitCode());
    assertEquals(
        """
        alpha is healthy
        1e5 is unhealthy
        condition      Unavailable
        gamma cannot be reached; last heard 40 s ago

        NODE   CHECK   RESULT  DETAIL
        alpha  etcd    passed  answers in 3 ms
        alpha  quorum  passed  3 of 3
        1e5    etcd    passed  answers in 3 ms
        1e5    quorum  failed  1 of 3\
        """,
        all.text(TextLayout.PLAIN));
  }

  @Test
  void checksASingleNode() throws CommandFailure {
    assertEquals(0, ask("health").exitCode());
    assertEquals(0, ask("health alpha").exitCode());
    assertEquals(1, ask("health 1e5").exitCode());
    assertEquals(
        "gamma cannot be reached; last heard 40 s ago", ask("health gamma").text(TextLayout.PLAIN));
    assertEquals(
        """
        {
          "node": "gamma",
          "healthy": false,
          "problem": "cannot be reached; last heard 40 s ago",
          "checks": [],
          "sickness": "",
          "assessment": {
            "condition": "",
            "writes": "",
            "data": "",
            "action": "",
            "cause": "",
            "problem": "",
            "rpo": ""
          },
          "pending": []
        }\
        """,
        Json.of(ask("health gamma").value()));
  }

  @Test
  void rejectsAnUnknownNodeAndNameWithAll() {
    assertEquals(1, assertThrows(CommandFailure.class, () -> ask("health delta")).exitCode());
    CommandFailure both = assertThrows(CommandFailure.class, () -> ask("health alpha --all"));
    assertEquals(2, both.exitCode());
    assertTrue(both.getMessage().contains("NODE or --all, not both"), both.getMessage());
    services.remove(Nodes.class);
    assertEquals(1, assertThrows(CommandFailure.class, () -> ask("health --all")).exitCode());
  }
}
