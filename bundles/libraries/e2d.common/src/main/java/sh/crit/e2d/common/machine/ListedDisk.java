package sh.crit.e2d.common.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A disk that should be mounted, for example according to fstab or a systemd mount unit.
 *
 * @param place the mount point
 * @param source what is mounted there; a directory for a bind mount
 * @param options the mount options, as in fstab
 * @param listedIn the file that lists the disk
 */
public record ListedDisk(Path place, String source, List<String> options, Path listedIn) {
  private static final Pattern FIELD = Pattern.compile("(?:\"[^\"]*\"|\\S)+");
  private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");
  private static final Pattern HEX = Pattern.compile("\\\\x(\\p{XDigit}{2})");
  private static final String UNIT = ".mount";

  /** Reads a file in fstab format. Returns no disks if the file cannot be read. */
  public static List<ListedDisk> inTable(Path table) {
    List<ListedDisk> disks = new ArrayList<>();
    for (String line : lines(table)) {
      List<String> fields = FIELD.matcher(line).results().map(r -> unescape(r.group())).toList();
      String type = fields.size() > 2 ? fields.get(2) : "";
      if (fields.size() > 1 && !fields.get(0).startsWith("#") && !type.matches("swap|ignore")) {
        String options = type + "," + (fields.size() > 3 ? fields.get(3) : "");
        of(fields.get(1), fields.get(0), options, table).ifPresent(disks::add);
      }
    }
    return disks;
  }

  /** Returns a line that {@link #inTable} reads as a disk with this mount point. */
  public static String line(Path place) {
    StringBuilder line = new StringBuilder("none ");
    for (char c : place.toString().toCharArray()) {
      line.append(c <= ' ' || c == '\\' || c == '"' ? "\\%03o".formatted((int) c) : c);
    }
    return line + "\n";
  }

  /** Reads systemd's mount units in a directory, and those that are enabled there. */
  static List<ListedDisk> inUnits(Path directory) {
    return Stream.concat(Stream.of(directory), entries(directory, "*.{wants,requires}").stream())
        .flatMap(each -> entries(each, "*" + UNIT).stream())
        .flatMap(unit -> inUnit(unit).stream())
        .toList();
  }

  private static Optional<ListedDisk> inUnit(Path unit) {
    Map<String, String> values = new HashMap<>();
    for (String line : lines(unit)) {
      String[] sides = line.split("=", 2);
      if (sides.length == 2) {
        values.put(sides[0].strip(), sides[1].strip().replace("%%", "%"));
      }
    }
    if (!values.containsKey("What") && !values.containsKey("Where")) {
      // Skip a masked unit, whose file is empty.
      return Optional.empty();
    }
    // Without Where, systemd derives the mount point from the name of the unit.
    String name = unit.getFileName().toString();
    String named = "/" + name.substring(0, name.length() - UNIT.length()).replace('-', '/');
    return of(
        values.getOrDefault("Where", unescape(named, HEX, 16)),
        values.getOrDefault("What", ""),
        values.getOrDefault("Options", ""),
        unit);
  }

  private static Optional<ListedDisk> of(String place, String source, String options, Path file) {
    return path(place).map(at -> new ListedDisk(at, source, List.of(options.split(",")), file));
  }

  /** Returns the source directory of a bind mount; empty for other mounts. */
  Optional<Path> boundFrom() {
    return options.contains("bind") || options.contains("rbind") ? path(source) : Optional.empty();
  }

  /**
   * Whether this disk may be part of the file system that it is mounted on, as a bind mount or a
   * subvolume may.
   */
  boolean mayShowItsOwnPlace() {
    return boundFrom().isPresent() || options.stream().anyMatch(o -> o.startsWith("subvol"));
  }

  /** Parses a path; empty unless it is absolute, and valid for Java in the current locale. */
  static Optional<Path> path(String text) {
    try {
      return Optional.of(Path.of(text).normalize()).filter(Path::isAbsolute);
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** Reads the octal escapes of fstab and of the kernel's tables. */
  static String unescape(String field) {
    return unescape(field, OCTAL, 8);
  }

  private static String unescape(String text, Pattern escape, int radix) {
    return escape
        .matcher(text)
        .replaceAll(
            m -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(m.group(1), radix))));
  }

  private static List<Path> entries(Path directory, String pattern) {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, pattern)) {
      all.forEach(files::add);
    } catch (IOException | DirectoryIteratorException e) {
      // Not every system has systemd.
      return List.of();
    }
    return List.copyOf(files);
  }

  /**
   * Reads the lines leniently, so that a comment in another encoding does not make the other lines
   * unreadable.
   */
  static List<String> lines(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException e) {
      // The file may be missing: containers have no mount tables such as fstab, and other operating
      // systems have different ones.
      return List.of();
    }
  }
}
