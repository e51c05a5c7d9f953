package sh.crit.e2d.shell.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.keyspace.MassDeletions;
import sh.crit.e2d.internal.node.DeliveryView;
import sh.crit.e2d.internal.node.Monitoring;
import sh.crit.e2d.internal.node.PageView;
import sh.crit.e2d.shell.internal.FakeCommands;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.TextLayout;

class MonitoringCommandsTest implements Monitoring {
  private final FakeCommands services = new FakeCommands();

  @Override
  public PageView page() {
    return new PageView(
        "http://127.0.0.1:7979/",
        "ssh -N -L 7979:127.0.0.1:7979 n1",
        "http://localhost:7979/",
        "https://n1:7982/?token=t",
        "2026-01-02T03:04:00Z");
  }

  @Override
  public List<DeliveryView> testAlert() {
    return List.of(
        new DeliveryView("alerts.webhook", ""), new DeliveryView("alerts.command", "ended with 3"));
  }

  private CommandResult<?> ask(String command) throws CommandFailure {
    return services.ask(List.of(command), progress -> {});
  }

  @Test
  void pageNamesEachWayToIt() throws CommandFailure {
    assertThrows(CommandFailure.class, () -> ask("page"));
    services.add(Monitoring.class, this);

    assertEquals(
        """
        on this machine:
          http://127.0.0.1:7979/
        from your computer, run this there and open http://localhost:7979/
          ssh -N -L 7979:127.0.0.1:7979 n1
        from anywhere, for anyone with this link, until 2026-01-02T03:04:00Z:
          https://n1:7982/?token=t\
        """,
        ask("page").text(TextLayout.PLAIN));
  }

  @Test
  void deletionsComeWithTheirCommands() throws CommandFailure {
    assertThrows(CommandFailure.class, () -> ask("deletions"));
    services.add(
        MassDeletions.class,
        () ->
            List.of(
                new MassDeletionView(
                    "all", "", 100, "", "", 7, 8, false, "100 keys", "e2d undelete --all --at 7"),
                new MassDeletionView("all", "", 200, "", "", 3, 4, true, "200 keys", "")));

    assertEquals(0, ask("deletions").exitCode());
    assertEquals(
        """
        100 keys; more may follow
          e2d undelete --all --at 7

        200 keys
        the cluster has since been restored or bootstrapped again\
        """,
        ask("deletions").text(TextLayout.PLAIN));
  }

  @Test
  void aTestAlertFailsIfOneReceiverDoes() throws CommandFailure {
    services.add(Monitoring.class, this);

    assertEquals(1, ask("test-alert").exitCode());
    assertEquals(
        "alerts.webhook: accepted the test alert\nalerts.command: ended with 3",
        ask("test-alert").text(TextLayout.PLAIN));
  }

  @Override
  public String metrics() {
    return "";
  }
}
