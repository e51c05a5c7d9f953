package sh.crit.e2d.cloud.openstack.internal;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.Reply;

/**
 * Reads the settings that OpenStack's own clients use. They come from the entry that {@code
 * OS_CLOUD} selects in {@code clouds.yaml} and {@code secure.yaml}. Settings that are missing there
 * come from the {@code OS_…} environment variables.
 */
final class OpenStackSettings {
  private final Map<String, String> values = new HashMap<>();

  OpenStackSettings(Map<String, String> environment) throws E2dException {
    environment.forEach((name, value) -> {
      if (name.startsWith("OS_")) {
        // Strip only trailing line breaks from a secret. A secret that was created from a file ends
        // in a line break, but spaces may be part of a password.
        boolean secret = name.endsWith("_PASSWORD") || name.endsWith("_SECRET");
        put(name.substring(3), secret ? value.replaceFirst("[\r\n]+\\z", "") : value.strip());
      }
    });
    Optional<String> cloud = get("cloud");
    if (cloud.isPresent()) {
      Optional<Path> clouds = find("clouds", get("client_config_file"), environment);
      Optional<Path> secure = find("secure", get("client_secure_file"), environment);
      if (clouds.isEmpty()) {
        throw wrong("OS_CLOUD is set, but there is no /etc/openstack/clouds.yaml for this user");
      }
      if (!read(clouds.get(), cloud.get())) {
        throw wrong("OS_CLOUD is " + Reply.line(cloud.get()) + ", which is not in " + clouds.get());
      }
      if (secure.isPresent()) {
        read(secure.get(), cloud.get());
      }
    }
  }

  /**
   * Returns the first of these settings that is set. The names are those in {@code clouds.yaml}.
   */
  Optional<String> get(String... names) {
    return Stream.of(names).map(values::get).filter(Objects::nonNull).findFirst();
  }

  /** Returns the first of these settings that is set, and fails if none is. */
  String need(String... names) throws E2dException {
    String variable = "OS_" + names[0].toUpperCase(Locale.ROOT);
    return get(names).orElseThrow(() -> wrong(variable + " is not set, nor is it in clouds.yaml"));
  }

  static E2dException wrong(String why) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "openstack.login", "OpenStack", why);
  }

  private void put(Object name, Object value) {
    if (value instanceof String text && !text.isBlank()) {
      values.put(name.toString().toLowerCase(Locale.ROOT).replace('-', '_'), text);
    }
  }

  private static Optional<Path> find(
      String name, Optional<String> given, Map<String, String> environment) {
    String home = environment.getOrDefault("HOME", "") + "/.config";
    return given
        .map(Path::of)
        .or(() ->
            Stream.of(environment.getOrDefault("XDG_CONFIG_HOME", home), "/etc")
                .map(directory -> directory + "/openstack/" + name)
                .flatMap(base -> Stream.of(base + ".yaml", base + ".yml", base + ".json"))
                .map(Path::of)
                .filter(Files::exists)
                .findFirst());
  }

  /**
   * Reads the settings of the named cloud, and returns whether the file has an entry for it. Errors
   * omit the parser's messages, which would quote passwords.
   */
  private boolean read(Path file, String name) throws E2dException {
    try (InputStream in = new FileInputStream(file.toFile())) {
      Map<?, ?> cloud = child(child(parser().load(in), "clouds"), name);
      cloud.forEach(this::put);
      child(cloud, "auth").forEach(this::put);
      return !cloud.isEmpty();
    } catch (IOException e) {
      throw wrong(file + " is missing or not readable for this user");
    } catch (YAMLException e) {
      String where =
          e instanceof MarkedYAMLException at && at.getProblemMark() != null
              ? " in line " + (at.getProblemMark().getLine() + 1)
              : "";
      throw wrong(file + " is not valid YAML" + where);
    }
  }

  private static Map<?, ?> child(Object parent, String key) {
    return parent instanceof Map<?, ?> map && map.get(key) instanceof Map<?, ?> child
        ? child
        : Map.of();
  }

  /**
   * Returns a parser that reads all values as strings, because an ID or a password may look like a
   * number.
   */
  private static Yaml parser() {
    Resolver texts =
        new Resolver() {
          @Override
          protected void addImplicitResolvers() {
            addImplicitResolver(Tag.MERGE, MERGE, "<");
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
          }
        };
    LoaderOptions in = new LoaderOptions();
    DumperOptions out = new DumperOptions();
    return new Yaml(new SafeConstructor(in), new Representer(out), out, in, texts);
  }
}
