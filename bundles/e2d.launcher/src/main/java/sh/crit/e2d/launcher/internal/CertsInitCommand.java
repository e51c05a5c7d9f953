package sh.crit.e2d.launcher.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.crypto.CertificateFiles;
import sh.crit.e2d.internal.crypto.CertificateFiles.KeyType;
import sh.crit.e2d.internal.crypto.CertificateFiles.Report;
import sh.crit.e2d.internal.crypto.OwnHosts;
import sh.crit.e2d.launcher.internal.certs.CryptoLibrary;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** {@code certs init}: creates a CA and certificates signed by it, and writes them to files. */
@CommandSpec(
    name = "certs init",
    summary = "creates a CA and TLS certificates signed by it; keeps existing files",
    section = Section.SETTINGS,
    flags = {
      "--dir DIR: directory of the files; created if missing (current directory)",
      "--hosts HOST,...: host names and addresses of the cluster, besides localhost (those of this machine)",
      "--keys ecdsa|rsa: the type of new keys (ecdsa)",
      "--days N: validity of the certificates (365)",
      "--ca-days N: validity of a new CA (3650)"
    })
record CertsInitCommand(OfflineContext context) implements OfflineCommand {
  private static final String DAYS = "365";
  private static final String CA_DAYS = "3650";

  private record Made(List<String> written, List<String> kept, List<String> warnings) {}

  /** Creates the missing files. If the command fails, it writes none of them. */
  @Override
  public int run(Call call) throws E2dException {
    Made made;
    try (CryptoLibrary library = CryptoLibrary.open(context.process().layout())) {
      Report report = library.certificates().init(request(call));
      made = new Made(names(report.written()), names(report.kept()), report.warnings());
    }
    made.warnings().forEach(context::warn);
    StringBuilder text = new StringBuilder();
    made.kept().forEach(file -> text.append("kept " + file + "\n"));
    made.written().forEach(file -> text.append("made " + file + "\n"));
    context.answer(call, made, text.toString());
    if (!call.json() && made.written().stream().anyMatch(file -> file.endsWith("/client.crt"))) {
      context.say("copy client.crt to the nodes with ca.crt, so that they warn before it expires");
    }
    return OfflineContext.SUCCESS;
  }

  private CertificateFiles.Request request(Call call) throws E2dException {
    Duration life = days(call, "--days", DAYS);
    Duration caLife = days(call, "--ca-days", CA_DAYS);
    if (caLife.compareTo(life) < 0) {
      throw CommandParser.usage(
          "the CA would be valid for "
              + HumanText.count(caLife.toDays(), "day")
              + " and its certificates for "
              + life.toDays()
              + "; --ca-days must be at least --days");
    }
    boolean rsa = call.flag("--keys").filter("rsa"::equals).isPresent();
    return new CertificateFiles.Request(
        context.process().resolve(call.flag("--dir").orElse("")),
        rsa ? KeyType.RSA : KeyType.ECDSA,
        call.flag("--hosts").map(CertsInitCommand::hosts).orElseGet(OwnHosts::find),
        caLife,
        life);
  }

  private static Duration days(Call call, String flag, String otherwise) {
    return Duration.ofDays(Long.parseLong(call.flag(flag).orElse(otherwise)));
  }

  private static Set<String> hosts(String given) {
    Set<String> hosts = new TreeSet<>(OwnHosts.LOOPBACK);
    for (String host : given.split(",", -1)) {
      hosts.add(host.strip());
    }
    return hosts;
  }

  private static List<String> names(List<Path> files) {
    return files.stream().map(Path::toString).toList();
  }
}
