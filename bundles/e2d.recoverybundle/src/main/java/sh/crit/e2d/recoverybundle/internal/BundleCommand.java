package sh.crit.e2d.recoverybundle.internal;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** Makes a recovery bundle. */
@Component
@CommandSpec(
    name = "bundle",
    summary = "writes an encrypted disaster recovery bundle to FILE or bundle.url",
    section = Section.BACKUPS,
    arguments = "[FILE]",
    flags = "--passphrase-file FILE: the file that contains the bundle's passphrase",
    timeout = Wait.UNLIMITED,
    unavailable = "no backups are configured: set snapshot.file",
    ownCluster = true)
public final class BundleCommand implements Command {
  private static final Logger LOG = LoggerFactory.getLogger(BundleCommand.class);

  private final RecoveryBundles bundles;
  private final NodeService nodeService;

  @Activate
  public BundleCommand(@Reference RecoveryBundles bundles, @Reference ClusterManager nodeService) {
    this.bundles = bundles;
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    RecoveryBundles.Made made =
        bundles.make(
            call.path(call.argument()),
            call.path(call.value("--passphrase-file")),
            call.progress());
    try {
      // Report newer backups on other nodes, because each node may keep its backups on its own
      // disk.
      nodeService.newerBackups(made.backup()).forEach(call.progress());
    } catch (E2dException e) {
      LOG.debug("the other nodes were not asked for newer backups", e);
    }
    return new CommandResult<>(made, BundleCommand::text);
  }

  private static String text(RecoveryBundles.Made made, TextLayout screen) {
    return new TextBuilder(screen)
        .line(
            TextStyle.GOOD,
            "written and verified; store the bundle and its passphrase separately, outside the cluster")
        .field("bundle", TextStyle.STRONG, made.url())
        .field("size", HumanText.size(made.size()))
        .field("backup", made.backup())
        .field("revision", made.revision() == 0 ? "" : Long.toString(made.revision()))
        .field("passphrase in", made.passphraseFile())
        .text();
  }
}
