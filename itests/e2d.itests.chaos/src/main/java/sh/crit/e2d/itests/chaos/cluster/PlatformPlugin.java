package sh.crit.e2d.itests.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Runs inside the appliances, and answers from the files of {@link PlayedPlatform}. It is the only
 * class of its bundle, so it must not use or nest others of this module.
 */
public final class PlatformPlugin implements DiscoveryProvider {
  /** The file with a line of ID, host, zone and state for each machine. */
  static final String MACHINES = "machines";

  @Override
  public Answer discover(Query query) throws E2dException {
    return Answer.of(
        listed(query, Set.of()).stream()
            .filter(each -> each.state() != State.STOPPED)
            .map(each -> new HostPort(each.host(), query.defaultPort()))
            .toList());
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    return Optional.of(listed(query, ids));
  }

  @Override
  public MachineNotice notice(Query query) throws E2dException {
    String self = query.matches().get("self");
    boolean ends =
        listed(query, Set.of()).stream()
            .anyMatch(each -> each.id().equals(self) && each.state() == State.TERMINATING);
    return ends ? MachineNotice.TERMINATION : MachineNotice.NONE;
  }

  /** A file with the ID of the machine lets its termination go on. */
  @Override
  public boolean lifecycle(Query query, String id, Readiness readiness) throws E2dException {
    if (readiness != Readiness.DISPENSABLE) {
      return notice(query) != MachineNotice.NONE;
    }
    try {
      Files.writeString(file(query, query.matches().get("self")), "");
      return false;
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  private static List<CloudMachine> listed(Query query, Set<String> ids) throws E2dException {
    try {
      return Files.readAllLines(file(query, MACHINES)).stream()
          .map(line -> line.split(",", -1))
          .map(cells -> new CloudMachine(cells[0], cells[1], cells[2], State.valueOf(cells[3])))
          .filter(each -> each.state() != State.GONE || ids.contains(each.id()))
          .toList();
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  private static Path file(Query query, String name) {
    return Path.of(query.matches().get("dir"), name);
  }

  private static E2dException unreachable(IOException e) {
    return new E2dException(ErrorCode.UNREACHABLE, "platform", "", e.toString(), e);
  }
}
