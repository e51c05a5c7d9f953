package sh.crit.e2d.testkit.osgi;

import static org.ops4j.pax.exam.CoreOptions.bundle;
import static org.ops4j.pax.exam.CoreOptions.composite;
import static org.ops4j.pax.exam.CoreOptions.systemPackages;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.options.UrlProvisionOption;
import org.osgi.framework.Constants;

/** Options for Pax Exam that name only files of this build, so that a test fetches nothing. */
public final class BundleOptions {
  /** A package name and its attributes; quoted values may hold commas. */
  private static final Pattern CLAUSE = Pattern.compile("([\\w.]+)((?:;(?:\"[^\"]*\"|[^\",;])+)*)");

  private static final Pattern USES = Pattern.compile(";uses:=\"[^\"]*\"");

  private BundleOptions() {}

  /** Provisions a jar without copying it, as the launcher does. */
  public static UrlProvisionOption bundleAt(Path jar) {
    return bundle("reference:" + jar.toUri());
  }

  /** Provisions a Maven dependency of the test's module. */
  public static UrlProvisionOption dependency(String artifact) {
    String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator, -1);
    return bundleAt(find(artifact, Stream.of(classPath).map(Path::of), "on the class path"));
  }

  /** Provisions the bundle that the test's module has packaged. */
  public static UrlProvisionOption packaged(String artifact) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("target"))) {
      return bundleAt(find(artifact, files, "in target/"));
    }
  }

  private static Path find(String artifact, Stream<Path> files, String where) {
    Pattern name = Pattern.compile(Pattern.quote(artifact) + "-[\\d.]+(-SNAPSHOT)?\\.jar");
    return files
        .filter(file -> name.matcher(file.getFileName().toString()).matches())
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no jar of " + artifact + " is " + where));
  }

  /** Provisions the runtime of Declarative Services. */
  public static Option declarativeServices() {
    return composite(
        dependency("org.osgi.util.function"),
        dependency("org.osgi.util.promise"),
        dependency("org.osgi.service.component"),
        dependency("org.apache.felix.scr"));
  }

  /** Provisions Config Admin, and shares its interfaces with the test. */
  public static Option configAdmin() throws IOException {
    return composite(shared("org.osgi.service.cm"), dependency("org.apache.felix.configadmin"));
  }

  /**
   * Gives the bundles these packages of the test's class path, with the attributes that they have.
   * A name that ends with a dot stands for all packages below it.
   */
  public static Option shared(String... packages) throws IOException {
    Map<String, String> exports = exportsOfClassPath();
    return systemPackages(
        Stream.of(packages)
            .flatMap(name ->
                name.endsWith(".")
                    ? exports.keySet().stream().filter(each -> each.startsWith(name))
                    : Stream.of(name))
            .map(name -> Objects.requireNonNull(exports.get(name), "no jar exports " + name))
            .toArray(String[]::new));
  }

  private static Map<String, String> exportsOfClassPath() throws IOException {
    Map<String, String> exports = new HashMap<>();
    ClassLoader loader = BundleOptions.class.getClassLoader();
    for (URL url : Collections.list(loader.getResources("META-INF/MANIFEST.MF"))) {
      try (InputStream in = url.openStream()) {
        String exported = new Manifest(in).getMainAttributes().getValue(Constants.EXPORT_PACKAGE);
        Matcher clause = CLAUSE.matcher(exported == null ? "" : exported);
        while (clause.find()) {
          exports.putIfAbsent(clause.group(1), USES.matcher(clause.group()).replaceAll(""));
        }
      }
    }
    return exports;
  }
}
