package sh.crit.e2d.shell.internal.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import sh.crit.e2d.api.service.ClientCertificateView;
import sh.crit.e2d.api.service.ClientCertificates;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Request;
import sh.crit.e2d.shell.internal.format.CertificatesText;

/** The commands about the certificates that the cluster remembers. */
final class CertificatesHandlers {
  private static final int MAX_BYTES = 1 << 20;

  private CertificatesHandlers() {}

  static List<Handler<?>> all() {
    return List.of(
        list(Command.CERTS_LIST),
        list(Command.CERTS),
        Handler.list(
            Command.CERTS_REMEMBER,
            ClientCertificateView.class,
            (services, call, progress) -> require(services).remember(content(call), progress),
            any -> true,
            CertificatesText::of),
        Handler.one(
            Command.CERTS_FORGET,
            CertificatesText.Forgotten.class,
            (services, call, progress) ->
                new CertificatesText.Forgotten(require(services).forget(call.name(), progress)),
            any -> true,
            CertificatesText::forgotten));
  }

  private static Handler<?> list(Command command) {
    return Handler.list(
        command,
        ClientCertificateView.class,
        (services, call, progress) -> require(services).list(progress),
        each -> each.problem().isEmpty(),
        CertificatesText::of);
  }

  /** The program sends the content. In the node's shell, people type a path. */
  private static byte[] content(Call call) throws CommandFailure {
    try {
      if (call.name().startsWith(Request.CONTENT)) {
        return Base64.getDecoder().decode(call.name().substring(Request.CONTENT.length()));
      }
      try (InputStream in = Files.newInputStream(Path.of(call.name()))) {
        return in.readNBytes(MAX_BYTES);
      }
    } catch (IOException | IllegalArgumentException e) {
      throw call.wrong("the node cannot read the file: " + e);
    }
  }

  private static ClientCertificates require(Services services) throws CommandFailure {
    return services
        .clientCertificates()
        .orElseThrow(
            () ->
                CommandFailure.unavailable(
                    "this node knows no certificates: tls.caCert is not set, or the node is still starting"));
  }
}
