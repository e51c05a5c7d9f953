package sh.crit.e2d.shell.internal.command;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Command;

/** Where the shell finds commands. They come and go at any time. Safe for use by any thread. */
public interface CommandSource {

  /** The commands that are declared now, whether or not they can be carried out. */
  CommandCatalog catalog();

  /** e2d, while its core is active. */
  Optional<NodeService> nodeService();

  /** Applies something to the component of a command; empty if that is not there. */
  <T> Optional<T> with(Declaration command, Use<T> use) throws E2dException;

  /** What is done with a component. */
  @FunctionalInterface
  interface Use<T> {
    T of(Command component) throws E2dException;
  }
}
