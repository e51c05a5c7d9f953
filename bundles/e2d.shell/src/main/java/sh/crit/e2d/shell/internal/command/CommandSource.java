package sh.crit.e2d.shell.internal.command;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Command;

/** The source of the shell's commands, which may come and go at any time. Thread-safe. */
public interface CommandSource {

  /** The commands that are declared now, whether or not they can be carried out. */
  CommandCatalog catalog();

  /** The node's service, while the core bundle is active. */
  Optional<NodeService> nodeService();

  /** Applies an action to the component of a command; empty if the component is unavailable. */
  <T> Optional<T> with(Declaration command, Use<T> use) throws E2dException;

  /** An action on a command's component. */
  @FunctionalInterface
  interface Use<T> {
    T of(Command component) throws E2dException;
  }
}
