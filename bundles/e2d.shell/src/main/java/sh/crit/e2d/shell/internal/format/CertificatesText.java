package sh.crit.e2d.shell.internal.format;

import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.api.service.ClientCertificateView;

/** Formats the certificates of clients. */
public final class CertificatesText {
  /** The answer of {@code certs forget}. */
  public record Forgotten(ClientCertificateView forgotten) {}

  private CertificatesText() {}

  /** The text, without a line end after the last line. */
  public static String of(List<ClientCertificateView> all, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    if (all.isEmpty()) {
      return page.line(
              TextStyle.PLAIN,
              "no client certificate is known; e2d certs issue makes one, and e2d certs remember adds one that you have")
          .text();
    }
    TextTable table =
        new TextTable(
            Stream.of("NAME", "ID", "ENDS", "RENEWED BY", "PROBLEM")
                .map(title -> new TextTable.Column(title, false))
                .toArray(TextTable.Column[]::new));
    for (ClientCertificateView each : all) {
      table.row(
          each.problem().isEmpty() ? TextStyle.PLAIN : TextStyle.WARN,
          each.name(),
          each.id(),
          each.notAfter(),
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
            "forgot "
                + gone.name()
                + " ("
                + gone.id()
                + "), which is not revoked; its end is "
                + gone.notAfter())
        .text();
  }
}
