package sh.crit.e2d.plugins.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Declaration;

/**
 * Reports which of the shell commands that plugins declare were accepted.
 *
 * @param refused the commands that e2d's shell rejects, because their names are taken or invalid
 */
record DeclaredCommands(List<Declaration> refused) {
  private static final Logger LOG = LoggerFactory.getLogger(DeclaredCommands.class);

  /** Checks the commands of the currently installed bundles. */
  static DeclaredCommands of(BundleContext context) {
    List<Declaration> all = new ArrayList<>();
    Stream.of(context.getBundles()).forEach(bundle -> all.addAll(declaredBy(bundle)));
    String home = context.getProperty("e2d.home");
    try {
      all.addAll(home == null ? List.of() : CommandCatalog.shipped(Path.of(home)));
    } catch (IOException e) {
      LOG.debug("only the commands of installed bundles are known", e);
    }
    return new DeclaredCommands(CommandCatalog.ofShell(all).refused());
  }

  private static List<Declaration> declaredBy(Bundle bundle) {
    return Declaration.in(bundle.getHeaders("").get(Declaration.HEADER));
  }

  /** The accepted commands that a plugin's bundle adds, each as {@code command NAME}. */
  List<String> provided(Bundle bundle) {
    return declaredBy(bundle).stream()
        .filter(each -> !each.isOwn() && !refused.contains(each))
        .map(each -> "command " + each.name())
        .toList();
  }

  /** A message for each rejected command of a bundle. */
  List<String> leftOut(Bundle bundle) {
    return declaredBy(bundle).stream()
        .filter(refused::contains)
        .map(each ->
            "has the command '%s', which is left out because its name is %s"
                .formatted(
                    each.name(),
                    each.isWellNamed() ? "taken" : "not one or two words in lower case"))
        .toList();
  }
}
