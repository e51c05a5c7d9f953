package sh.crit.e2d.launcher.internal.certs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.launcher.internal.framework.ApplianceLayout;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.crypto.CertificateFiles;
import sh.crit.e2d.spi.crypto.CertificateFiles.KeyType;
import sh.crit.e2d.spi.crypto.CertificateFiles.Report;
import sh.crit.e2d.spi.crypto.OwnHosts;

/** {@code certs init}: creates the files of an authority and of the certificates that it signs. */
public final class CertsInit {
  private static final String DAYS = "365";
  private static final String CA_DAYS = "3650";

  private final ApplianceLayout layout;
  private final Function<String, Path> place;

  /**
   * Creates nothing yet.
   *
   * @param place resolves a path relative to the user's directory
   */
  public CertsInit(ApplianceLayout layout, Function<String, Path> place) {
    this.layout = layout;
    this.place = place;
  }

  /**
   * Creates the missing files.
   *
   * @throws E2dException with the problem; no file was written then
   */
  public Report run(Call call) throws E2dException {
    try (CryptoLibrary library = CryptoLibrary.open(layout)) {
      return library.certificates().init(request(call));
    }
  }

  private CertificateFiles.Request request(Call call) throws E2dException {
    Duration life = days(call, "--days", DAYS);
    Duration caLife = days(call, "--ca-days", CA_DAYS);
    if (caLife.compareTo(life) < 0) {
      throw new E2dException(
          ErrorCode.BAD_USAGE,
          "cli.certs",
          "--ca-days",
          "the authority would be valid for "
              + caLife.toDays()
              + " days and its certificates for "
              + life.toDays()
              + "; --ca-days must be at least --days");
    }
    boolean rsa = call.flag("--keys").filter("rsa"::equals).isPresent();
    return new CertificateFiles.Request(
        place.apply(call.flag("--dir").orElse("")),
        rsa ? KeyType.RSA : KeyType.ECDSA,
        call.flag("--hosts").map(CertsInit::hosts).orElseGet(OwnHosts::find),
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

  /** The result, for people or for machines. */
  public static String format(Report report, boolean json) {
    if (json) {
      JsonObject object = new JsonObject();
      object.add("written", array(report.written()));
      object.add("kept", array(report.kept()));
      object.add("warnings", array(report.warnings()));
      return object.toString();
    }
    StringJoiner lines = new StringJoiner(System.lineSeparator());
    report.kept().forEach(file -> lines.add("kept " + file));
    report.written().forEach(file -> lines.add("made " + file));
    return lines.toString();
  }

  private static JsonArray array(Collection<?> items) {
    JsonArray array = new JsonArray();
    List.copyOf(items).forEach(item -> array.add(item.toString()));
    return array;
  }
}
