package com.example.greeter;

import java.util.Map;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;

/** The command of a plugin, whose answer shows its setting. */
@CommandSpec(name = "greet", summary = "greets")
public final class GreetCommand implements Command {
  private final int times;

  public GreetCommand(Map<String, Object> settings) {
    this.times = (Integer) settings.getOrDefault("times", 1);
  }

  @Override
  public CommandResult<?> run(Call call) {
    return CommandResult.of("hello".repeat(times));
  }
}
