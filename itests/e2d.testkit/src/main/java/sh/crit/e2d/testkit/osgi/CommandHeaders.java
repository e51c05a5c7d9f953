package sh.crit.e2d.testkit.osgi;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.spi.command.CommandSpec;

/** Declares commands as bnd does in a manifest, for tests that run before there are any jars. */
public final class CommandHeaders {
  private static final String ALL = scan();

  private CommandHeaders() {}

  /** The header for all of e2d's commands on the class path. */
  public static String all() {
    return ALL;
  }

  /** Gives an unpacked appliance the index of {@link #all}. */
  public static Path install(Path home) {
    try {
      Files.writeString(Files.createDirectories(home.resolve("lib")).resolve("commands"), ALL);
      return home;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The header for the commands of a class. */
  public static String of(Class<?> type) throws ReflectiveOperationException {
    List<String> clauses = new ArrayList<>();
    for (CommandSpec spec : type.getAnnotationsByType(CommandSpec.class)) {
      StringBuilder clause = new StringBuilder("e2d.command;class=\"" + type.getName() + "\"");
      for (Method element : CommandSpec.class.getDeclaredMethods()) {
        Object value = element.invoke(spec);
        if (!Objects.deepEquals(value, element.getDefaultValue())) {
          clause.append(';').append(element.getName()).append(attribute(value));
        }
      }
      clauses.add(clause.toString());
    }
    return String.join(",", clauses);
  }

  private static String attribute(Object value) {
    return value instanceof String[] items
        ? Stream.of(items)
            .map(item -> item.replace(",", "\\,"))
            .collect(Collectors.joining(",", ":List<String>=\"", "\""))
        : "=\"" + value + "\"";
  }

  private static String scan() {
    Set<String> headers = new TreeSet<>();
    try {
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        Path path = Path.of(entry);
        if (Files.isDirectory(path)
            && !entry.endsWith("test-classes")
            && !entry.endsWith("tests")) {
          scan(path, headers);
        } else if (Files.isRegularFile(path) && path.getFileName().toString().startsWith("e2d.")) {
          try (FileSystem jar = FileSystems.newFileSystem(path)) {
            scan(jar.getPath("/"), headers);
          }
        }
      }
    } catch (IOException | ReflectiveOperationException e) {
      throw new IllegalStateException("the class path cannot be read", e);
    }
    headers.remove("");
    return String.join(",", headers);
  }

  private static void scan(Path root, Set<String> headers)
      throws IOException, ReflectiveOperationException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        String name = root.relativize(file).toString();
        if (name.matches("sh/crit/e2d/.*/internal/.*\\.class")
            && new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1)
                .contains("/CommandSpec;")) {
          String type = name.replace(".class", "").replace('/', '.');
          headers.add(of(Class.forName(type, false, CommandHeaders.class.getClassLoader())));
        }
      }
    }
  }
}
