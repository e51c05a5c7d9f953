package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.ClientCertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificates;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/** The commands for the client certificates that the cluster tracks. */
@Component
@CommandSpec(name = "certs", unavailable = CertsCommand.NONE, ownCluster = true, shellOnly = true)
@CommandSpec(
    name = "certs list",
    summary = "lists client certificates and their expiry dates",
    section = Section.SETTINGS,
    unavailable = CertsCommand.NONE,
    ownCluster = true)
@CommandSpec(
    name = "certs remember",
    summary = "tracks the expiry of a client certificate issued elsewhere; - reads standard input",
    section = Section.SETTINGS,
    arguments = "FILE",
    unavailable = CertsCommand.NONE,
    ownCluster = true)
@CommandSpec(
    name = "certs forget",
    summary = "stops tracking a certificate's expiry, by name or ID; does not revoke it",
    section = Section.SETTINGS,
    arguments = "NAME",
    unavailable = CertsCommand.NONE,
    ownCluster = true)
public final class CertsCommand implements Command {
  /** The result of {@code certs forget}. */
  public record Forgotten(ClientCertificateView forgotten) {}

  static final String NONE =
      "this node knows no certificates: tls.caCert is not set, or the node is still starting";
  private static final int MAX_BYTES = 1 << 20;

  private final ClientCertificates certificates;

  @Activate
  public CertsCommand(@Reference ClientCertificates certificates) {
    this.certificates = certificates;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    return switch (call.name()) {
      case "certs remember" ->
          new CommandResult<>(
              certificates.remember(content(call), call.progress()), CertsCommand::text);
      case "certs forget" ->
          new CommandResult<>(
              new Forgotten(certificates.forget(call.argument(), call.progress())),
              CertsCommand::forgotten);
      default ->
          new CommandResult<>(
              certificates.list(call.progress()),
              CertsCommand::text,
              all -> all.stream().allMatch(each -> each.problem().isEmpty()));
    };
  }

  /**
   * Returns the certificate's content. The command-line client sends the content itself; in the
   * node's shell, the user types a path.
   */
  private static byte[] content(Call call) throws E2dException {
    try {
      if (call.argument().startsWith(Call.CONTENT)) {
        return Base64.getDecoder().decode(call.argument().substring(Call.CONTENT.length()));
      }
      try (InputStream in = Files.newInputStream(Path.of(call.argument()))) {
        return in.readNBytes(MAX_BYTES);
      }
    } catch (IOException | IllegalArgumentException e) {
      throw call.wrong("the node cannot read the file: " + e);
    }
  }

  public static String text(List<ClientCertificateView> all, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    if (all.isEmpty()) {
      return page.line(
              TextStyle.PLAIN,
              "no client certificate is known; e2d certs issue creates one, and e2d certs remember adds one that you have")
          .text();
    }
    TextTable table = new TextTable(List.of("NAME", "ID", "ENDS", "RENEWED BY", "PROBLEM"));
    for (ClientCertificateView each : all) {
      table.row(
          each.problem().isEmpty() ? TextStyle.PLAIN : TextStyle.WARN,
          each.name(),
          each.id(),
          screen.time(each.notAfter()),
          each.file().isEmpty() ? "you" : "this node",
          each.problem());
    }
    return page.table(table).text();
  }

  /** Formats the result of {@code certs forget} as one line. */
  public static String forgotten(Forgotten answer, TextLayout screen) {
    ClientCertificateView gone = answer.forgotten();
    return new TextBuilder(screen)
        .line(
            TextStyle.PLAIN,
            "forgot %s (%s), which is not revoked; its expiry date is %s"
                .formatted(gone.name(), gone.id(), screen.time(gone.notAfter())))
        .text();
  }
}
