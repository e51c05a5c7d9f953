package sh.crit.e2d.common.machine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import sh.crit.e2d.common.files.FileIdentity;

/**
 * The conditions that must be unchanged for the etcd binary to be restarted exactly as it ran
 * before.
 *
 * @param values each condition's value, keyed by a readable name such as {@code machine}
 */
public record StartConditions(Map<String, String> values) {
  private static final Path MACHINE_ID = Path.of("/etc/machine-id");
  private static final Path INTERFACES = Path.of("/sys/class/net");
  private static final Pattern ADDRESS =
      Pattern.compile("[\\d.]+|[\\p{XDigit}.:]*:[\\p{XDigit}.:]*");
  private static final String OURS = "E2D_";
  private static final String FOR_JAVA = "E2D_JAVA_OPTS";

  /**
   * Determines the current conditions.
   *
   * @param configuration the content of the configuration file
   * @param environment this process's environment, whose E2D_ variables are also configuration
   * @param programs the binaries and their associated files, which need not exist
   * @param data etcd's data directory
   * @param host the address at which other machines reach etcd
   * @throws IOException if a file or the network interfaces cannot be examined
   */
  public static StartConditions of(
      byte[] configuration,
      Map<String, String> environment,
      List<Path> programs,
      Path data,
      String host)
      throws IOException {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("configuration", sum(configuration) + ' ' + sum(ours(environment)));
    List<String> identities = new ArrayList<>();
    for (Path program : programs) {
      identities.add(Files.exists(program) ? FileIdentity.of(program) : program.toString());
    }
    values.put("program", String.join(", ", identities));
    values.put("data directory", data + " " + Files.getAttribute(data, "unix:ino"));
    values.put("machine", machine());
    values.put("address", host + (isElsewhere(host) ? " elsewhere" : " here"));
    return new StartConditions(values);
  }

  /**
   * Returns a checksum. It is a CRC, because a digest from Java's security package would cost a
   * fifth of the startup time.
   */
  private static String sum(byte[] content) {
    CRC32 sum = new CRC32();
    sum.update(content);
    return content.length + "-" + Long.toHexString(sum.getValue());
  }

  private static byte[] ours(Map<String, String> environment) {
    Map<String, String> sorted = new TreeMap<>(environment);
    sorted.keySet().removeIf(name -> !name.startsWith(OURS) || name.equals(FOR_JAVA));
    return sorted.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns a value that distinguishes this machine from others, without revealing its ID. */
  public static String machine() throws IOException {
    return sum(identity().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the machine ID and the MAC addresses. A cloned machine has the same ID, but other MAC
   * addresses.
   */
  private static String identity() throws IOException {
    String id = Files.isReadable(MACHINE_ID) ? Files.readString(MACHINE_ID).strip() : "";
    if (!Files.isDirectory(INTERFACES)) {
      return id;
    }
    try (Stream<Path> interfaces = Files.list(INTERFACES)) {
      return id
          + interfaces
              .filter(each -> Files.exists(each.resolve("device")))
              .map(each -> first(each.resolve("address")))
              .sorted()
              .collect(Collectors.joining(" ", " ", ""));
    }
  }

  private static String first(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return "";
    }
  }

  /**
   * Whether the host is an IP address that this machine does not have. Host names are not resolved
   * here.
   */
  private static boolean isElsewhere(String host) throws IOException {
    if (!ADDRESS.matcher(host).matches()) {
      return false;
    }
    InetAddress address = InetAddress.getByName(host);
    return !address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null;
  }

  /** Returns the name of the first condition that has changed. */
  public Optional<String> changedSince(StartConditions before) {
    return values.keySet().stream()
        .filter(name -> !Objects.equals(values.get(name), before.values.get(name)))
        .findFirst();
  }
}
