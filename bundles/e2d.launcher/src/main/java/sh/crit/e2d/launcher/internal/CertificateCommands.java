package sh.crit.e2d.launcher.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static sh.crit.e2d.commands.CommandParser.usage;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.internal.crypto.CertificateFiles.KeyType;
import sh.crit.e2d.internal.crypto.CertificateIssuer;
import sh.crit.e2d.internal.crypto.CertificateIssuer.Signed;
import sh.crit.e2d.internal.crypto.CertificateIssuer.Terms;
import sh.crit.e2d.launcher.internal.certs.CryptoLibrary;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * Issues and renews certificates in the CLI process, which has the permissions of its user and
 * needs no node. A client certificate, but never its key, is then sent to the running node, so that
 * the cluster can warn before it expires.
 */
@CommandSpec(
    name = "certs issue",
    summary = "issues a client certificate for mTLS; NAME is the common name and the etcd user",
    section = Section.SETTINGS,
    arguments = "NAME",
    flags = {
      "--dir DIR: directory of the files; created if missing (current directory)",
      "--print: prints certificate and key instead of writing files",
      "--days N: validity of the certificates (365)",
      "--keys ecdsa|rsa: the type of new keys (ecdsa)",
      "--ca DIR: the CA's directory, with ca.crt and ca.key (as configured, or beside the files)"
    })
@CommandSpec(
    name = "certs renew",
    summary = "renews certificates in place with the same keys; - uses standard input and output",
    section = Section.SETTINGS,
    arguments = "FILE...",
    flags = {
      "--days N: validity from now on (as long as before)",
      "--ca DIR: the CA's directory, with ca.crt and ca.key (as configured, or beside the files)",
      "--adopt: also renews certificates of another CA, which grants their holders access"
    })
@CommandSpec(name = "certs remember")
record CertificateCommands(OfflineContext context) implements OfflineCommand {
  private static final int MAX_BYTES = 1 << 20;

  /**
   * The maximum number of certificates of one file that are sent to the node. Real chains are never
   * longer, but a file may have all of a system's CA certificates appended.
   */
  private static final int MAX_CHAIN = 6;

  @Override
  public int run(Call call) throws E2dException, InterruptedException {
    return switch (call.name()) {
      case "certs issue" -> issue(call);
      case "certs renew" -> renew(call);
      case "certs remember" -> remember(call);
      default -> throw new IllegalArgumentException(call.name());
    };
  }

  private int issue(Call call) throws E2dException {
    if (call.has("--print") && call.has("--dir")) {
      throw usage("e2d certs issue takes --print or --dir, not both");
    }
    ConfigurationChoice choice = context.choice(call);
    Path directory = context.process().resolve(call.flag("--dir").orElse(""));
    Terms terms = terms(call, choice, directory);
    KeyType keys =
        call.flag("--keys").filter("rsa"::equals).isPresent() ? KeyType.RSA : KeyType.ECDSA;
    try (CryptoLibrary library = CryptoLibrary.open(context.process().layout())) {
      Signed made =
          library
              .issuer()
              .issue(
                  terms,
                  call.arguments().get(0),
                  keys,
                  call.has("--print") ? Optional.empty() : Optional.of(directory));
      return context.answer(call, announce(made, terms, choice), text("made", made));
    }
  }

  private int renew(Call call) throws E2dException {
    boolean piped = isPiped(call);
    ConfigurationChoice choice = context.choice(call);
    List<Path> files =
        call.arguments().stream().map(context.process()::resolve).distinct().toList();
    Terms terms = terms(call, choice, files.get(0).resolveSibling(".").normalize());
    JsonArray results = new JsonArray();
    StringBuilder text = new StringBuilder();
    try (CryptoLibrary library = CryptoLibrary.open(context.process().layout())) {
      CertificateIssuer issuer = library.issuer();
      for (Signed each :
          piped ? List.of(issuer.renew(terms, input())) : issuer.renew(terms, files)) {
        results.add(announce(each, terms, choice));
        text.append(text("renewed", each));
      }
    }
    return context.answer(call, results, text.toString());
  }

  private int remember(Call call) throws E2dException {
    try {
      PemFile file =
          isPiped(call)
              ? PemFile.of(Path.of("standard input"), input())
              : PemFile.read(context.process().resolve(call.arguments().get(0)));
      return new RemoteCommands(context)
          .ask(new Call(call.name(), List.of(encodeChain(file.chain())), call.flags()));
    } catch (IOException | GeneralSecurityException e) {
      throw unreadable(e);
    }
  }

  /**
   * Chooses the CA and the validity. Without --ca, a CA in the directory of the certificate files
   * is used only if no CA is configured.
   */
  private Terms terms(Call call, ConfigurationChoice choice, Path beside) throws E2dException {
    Optional<Duration> life = call.flag("--days").map(Long::valueOf).map(Duration::ofDays);
    boolean adopt = call.has("--adopt");
    Path directory = call.flag("--ca").map(context.process()::resolve).orElse(beside);
    Terms local = new Terms(directory.resolve("ca.crt"), directory.resolve("ca.key"), life, adopt);
    if (call.has("--ca")) {
      return local;
    }
    // The configured CA takes precedence over one next to the files, because kubeadm stores the
    // Kubernetes CA in the same directory as its client certificate for etcd.
    Configuration node = context.node(choice).read().configuration();
    if (node.get(Keys.CA_CERT).isPresent() && node.get(Keys.CA_KEY).isPresent()) {
      return new Terms(
          node.get(Keys.CA_CERT).orElseThrow(), node.get(Keys.CA_KEY).orElseThrow(), life, adopt);
    } else if (node.get(Keys.CA_CERT).isEmpty() && Files.exists(local.caKey())) {
      return local;
    }
    throw usage(
        "there is no CA to sign with: "
            + choice.label()
            + " has no tls.caKey; specify the directory of ca.crt and ca.key with --ca");
  }

  /** Sends a client certificate to the node, and returns the command's JSON result for it. */
  private JsonObject announce(Signed signed, Terms terms, ConfigurationChoice choice)
      throws E2dException {
    if (signed.shortened()) {
      context.warn(signed.name() + " expires early, on " + end(signed) + ", together with its CA");
    }
    JsonArray files = new JsonArray();
    signed.files().forEach(file -> files.add(file.toString()));
    JsonObject result = new JsonObject();
    result.addProperty("name", signed.name());
    result.addProperty("notAfter", end(signed));
    result.add("written", files);
    result.addProperty("remembered", signed.forClient() && sendToNode(signed, choice));
    try {
      result.addProperty("certificate", PemFile.text(List.of(signed.certificate())));
      result.addProperty("key", files.isEmpty() ? signed.key() : "");
      result.addProperty("authority", PemFile.text(PemFile.read(terms.caCert()).certificates()));
    } catch (IOException | GeneralSecurityException e) {
      throw unreadable(e);
    }
    return result;
  }

  /**
   * Sends the certificate to the node. A failure is only a warning, because the certificate already
   * exists.
   */
  private boolean sendToNode(Signed signed, ConfigurationChoice choice) {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    ByteArrayOutputStream notes = new ByteArrayOutputStream();
    String reason;
    try {
      List<String> words = List.of("certs", "remember", encodeChain(List.of(signed.certificate())));
      if (new ControlClient(context.checker().files(choice)).call(words, true, answer, notes)
          == OfflineContext.SUCCESS) {
        notes.toString(UTF_8).lines().forEach(context::warn);
        if (!signed.key().isEmpty()
            && JsonParser.parseString(answer.toString(UTF_8)).getAsJsonArray().size() > 1) {
          context.warn(
              "another certificate is named "
                  + signed.name()
                  + " too; if the new one replaces it, see e2d certs list and e2d certs forget");
        }
        return true;
      }
      reason = notes.toString(UTF_8).replaceFirst("^e2d: ", "");
    } catch (E2dException e) {
      reason = e.code() == ErrorCode.NOT_RUNNING ? "no node runs here" : e.getMessage();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("one of our certificates cannot be encoded", e);
    }
    context.warn(
        "no cluster knows when "
            + signed.name()
            + " expires ("
            + reason.lines().findFirst().orElse("")
            + "); to be warned, run e2d certs remember with the certificate on a node");
    return false;
  }

  private static String text(String verb, Signed signed) {
    return signed.files().isEmpty()
        ? signed.text() + signed.key()
        : "%s %s for %s, valid until %s%n"
            .formatted(
                verb,
                signed.files().stream().map(Path::toString).collect(Collectors.joining(" and ")),
                signed.name(),
                end(signed));
  }

  private static String end(Signed signed) {
    return signed.certificate().getNotAfter().toInstant().toString();
  }

  private static String encodeChain(List<X509Certificate> chain)
      throws CertificateEncodingException {
    String text = PemFile.text(chain.stream().limit(MAX_CHAIN).toList());
    return Call.CONTENT + Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static boolean isPiped(Call call) throws E2dException {
    boolean piped = call.arguments().contains(OfflineContext.STANDARD_INPUT);
    if (piped
        && (call.arguments().size() > 1
            || call.flag("--config").filter(OfflineContext.STANDARD_INPUT::equals).isPresent())) {
      throw usage(
          "- reads one certificate from standard input, and cannot be combined with other files or with -c -");
    }
    return piped;
  }

  private byte[] input() throws E2dException {
    try {
      byte[] content = context.process().in().readNBytes(MAX_BYTES);
      if (content.length == 0) {
        throw usage(
            "standard input is empty; kubectl exec and docker exec pass it on only with -i");
      }
      return content;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static E2dException unreadable(Exception e) {
    return new E2dException(ErrorCode.BAD_USAGE, "cli.certs", "FILE", e.getMessage(), e);
  }
}
