package sh.crit.e2d.itests.chaos.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** An etcd that its owner runs on a machine. Nothing restarts it but {@link #start}. */
final class PlainEtcd {
  private final ChaosNode machine;
  private volatile List<String> command = List.of();
  private volatile Optional<ProcessHandle> process = Optional.empty();

  PlainEtcd(ChaosNode machine) {
    this.machine = machine;
  }

  /** Sets the command line of the next starts, and writes its flags as an environment file. */
  void install(List<String> line) {
    command = List.copyOf(line);
    Trees.replace(
        machine.output().resolveSibling("etcd.env"),
        line.stream().skip(1).map(PlainEtcd::variable).collect(Collectors.joining()));
    machine.disk().sync();
  }

  private static String variable(String flag) {
    String[] parts = flag.substring("--".length()).split("=", 2);
    String name = parts[0].replace('-', '_').toUpperCase(Locale.ROOT);
    return "ETCD_%s=\"%s\"%n".formatted(name, parts.length == 1 ? "true" : parts[1]);
  }

  void start() {
    if (process().isPresent()) {
      return;
    }
    List<String> line = new ArrayList<>(machine.host().prefix());
    line.addAll(command);
    Path log = machine.output().resolveSibling("etcd.log");
    process = Optional.of(Commands.start(machine.limits().confine(line), Map.of(), log).toHandle());
  }

  Optional<ProcessHandle> process() {
    return process.filter(ProcessHandle::isAlive);
  }

  void stop() {
    process().ifPresent(ProcessHandle::destroy);
    Waits.until("the end of the etcd of " + machine.name(), () -> process().isEmpty());
  }
}
