package sh.crit.e2d.shell.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.osgi.NodeHealthView;
import sh.crit.e2d.core.internal.osgi.Nodes;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.shell.internal.FakeCommands;
import sh.crit.e2d.shell.internal.FakeNodeService;
import sh.crit.e2d.shell.internal.FakeNodes;
import sh.crit.e2d.shell.internal.SampleViews;
import sh.crit.e2d.spi.command.CommandResult;

class RestartCommandTest {
  private final FakeNodeService nodeService = new FakeNodeService();
  private final FakeNodes nodes = new FakeNodes();
  private final FakeCommands services = new FakeCommands();
  private final List<String> progress = new ArrayList<>();

  @BeforeEach
  void bind() {
    services.add(NodeService.class, nodeService);
    services.add(Nodes.class, nodes);
    nodes.all.add(NodeHealthView.of("alpha", SampleViews.health(true)));
    nodes.all.add(NodeHealthView.of("be ta", SampleViews.health(true)));
  }

  private CommandResult<?> ask(String... words) throws CommandFailure {
    return services.ask(List.of(words), progress::add);
  }

  @Test
  void restartsAnotherNode() throws CommandFailure {
    CommandResult<?> answer = ask("restart", "be ta");

    assertEquals(0, answer.exitCode());
    assertEquals(
        new OperationView("restart 'be ta'", true, "", List.of("the etcd of be ta was restarted")),
        answer.value());
    assertEquals(List.of(), nodeService.operations);
  }

  @Test
  void restartsAllInTurnAndReportsProgress() throws CommandFailure {
    OperationView answer = (OperationView) ask("restart", "--all").value();

    assertEquals("restart --all", answer.order());
    assertEquals(2, answer.effects().size());
    assertEquals(List.of("alpha is done", "be ta is done"), progress);
  }

  @Test
  void rejectsAnUnknownNodeAndNameWithAll() {
    assertEquals(1, assertThrows(CommandFailure.class, () -> ask("restart", "delta")).exitCode());
    assertEquals(
        2, assertThrows(CommandFailure.class, () -> ask("restart", "alpha", "--all")).exitCode());
  }
}
