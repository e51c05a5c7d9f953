package sh.crit.e2d.core.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.operation.Operations;
import sh.crit.e2d.spi.command.CommandSpec;

class ConfirmationHelpTest {

  @Test
  void helpPromisesAPlanOnlyIfTheCommandAlwaysShowsOne() {
    List<CommandSpec> specs =
        Stream.of(OperationCommand.class, DefragCommand.class)
            .flatMap(type -> Stream.of(type.getAnnotationsByType(CommandSpec.class)))
            .toList();

    assertEquals(
        specs.stream()
            .map(CommandSpec::name)
            .filter(name -> kind(name).needsConfirmation())
            .collect(Collectors.joining(" ")),
        specs.stream()
            .filter(spec -> List.of(spec.flags()).contains(Operations.CONFIRM))
            .map(CommandSpec::name)
            .collect(Collectors.joining(" ")));
  }

  private static Kind kind(String command) {
    return Kind.valueOf(command.toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
