package sh.crit.e2d.shell.internal.command;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Command;

/** The source of the shell's commands, which may come and go at any time. Thread-safe. */
public interface CommandSource {

  /** Returns the commands that are currently declared, whether or not they are available. */
  CommandCatalog catalog();

  /** Returns the node's service; empty while the core bundle is not active. */
  Optional<NodeService> nodeService();

  /**
   * Applies an action to the OSGi component that implements a command, and returns the result.
   * Empty if the component is unavailable.
   */
  <T> Optional<T> with(Declaration command, Use<T> use) throws E2dException;

  /** An action on a command's component. */
  @FunctionalInterface
  interface Use<T> {
    T of(Command component) throws E2dException;
  }
}
