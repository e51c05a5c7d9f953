package sh.crit.e2d.shell.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.shell.internal.FakeCommands;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.vitals.internal.links.Doctor;

class DoctorCommandTest {
  private static CommandResult<?> ask(Result result) throws CommandFailure {
    FakeCommands services = new FakeCommands();
    services.add(
        Doctor.class,
        () ->
            new DoctorView(
                true,
                List.of(
                    new Finding("n1", "disk", result, "is slow", "replace it"),
                    new Finding("n1", "ports", Result.PASSED, "reaches n2", ""),
                    new Finding("n1", "ports", Result.PASSED, "reaches n3", ""))));
    return services.ask(List.of("doctor"), progress -> {});
  }

  @Test
  void onlyAFailedCheckFailsTheCommand() throws CommandFailure {
    for (Result result : Result.values()) {
      assertEquals(result == Result.FAILED ? 1 : 0, ask(result).exitCode());
    }
  }

  @Test
  void aFindingIsFollowedByItsRemedy() throws CommandFailure {
    assertEquals(
        """
        n1
          passed       ports: reaches n2; reaches n3
          failed       disk: is slow
            remedy     replace it

        2 passed, 0 with a warning, 1 failed, 0 could not be checked\
        """,
        ask(Result.FAILED).text(TextLayout.PLAIN));
  }
}
