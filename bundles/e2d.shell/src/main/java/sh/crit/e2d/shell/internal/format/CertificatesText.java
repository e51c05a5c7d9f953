package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.ClientCertificateView;

/** Formats the certificates of clients. */
public final class CertificatesText {
  /** The answer of {@code certs forget}. */
  public record Forgotten(ClientCertificateView forgotten) {}

  private CertificatesText() {}

  public static String of(List<ClientCertificateView> all, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    if (all.isEmpty()) {
      return page.line(
              TextStyle.PLAIN,
              "no client certificate is known; e2d certs issue makes one, and e2d certs remember adds one that you have")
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

  /** One line. */
  public static String forgotten(Forgotten answer, TextLayout screen) {
    ClientCertificateView gone = answer.forgotten();
    return new TextBuilder(screen)
        .line(
            TextStyle.PLAIN,
            "forgot %s (%s), which is not revoked; its end is %s"
                .formatted(gone.name(), gone.id(), screen.time(gone.notAfter())))
        .text();
  }
}
