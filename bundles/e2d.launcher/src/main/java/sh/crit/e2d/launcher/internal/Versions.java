package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.common.etcd.BundledEtcds;
import sh.crit.e2d.common.etcd.DefaultEtcd;
import sh.crit.e2d.launcher.Main;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;

/**
 * The versions in use.
 *
 * @param e2d the version of e2d
 * @param java the version of the running JVM
 * @param etcd the bundled etcd version that new clusters use
 * @param etcds the versions of the bundled etcd binaries, oldest first
 */
record Versions(String e2d, String java, String etcd, List<String> etcds) {
  private static final Pattern ETCD = Pattern.compile("etcd Version: (\\S+)");
  private static final String NONE = "none";

  /** The version of e2d. */
  static String own() {
    Properties properties = new Properties();
    try (InputStream in = Main.class.getResourceAsStream("version.properties")) {
      properties.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException("the launcher's jar is damaged", e);
    }
    return properties.getProperty("version");
  }

  static Versions of(InstallLayout layout) {
    List<Path> bundled = BundledEtcds.in(layout.home());
    List<String> etcds = bundled.stream().map(Versions::ask).toList();
    String forNewClusters = etcds.isEmpty() ? NONE : etcds.get(DefaultEtcd.indexIn(bundled));
    return new Versions(own(), System.getProperty("java.version"), forNewClusters, etcds);
  }

  private static String ask(Path binary) {
    try {
      Process process =
          new ProcessBuilder(binary.toString(), "--version").redirectErrorStream(true).start();
      process.getOutputStream().close();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Matcher matcher = ETCD.matcher(said);
      return matcher.find() ? matcher.group(1) : "unknown";
    } catch (IOException e) {
      return "unusable: " + e.getMessage();
    }
  }

  String text() {
    return String.format(
        "e2d  %s%njava %s%netcd %s%n",
        e2d, java, etcds.isEmpty() ? NONE : String.join(", ", etcds));
  }
}
