package sh.crit.e2d.internal.etcd.process;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.HexId;

/**
 * The file that lets the next e2d process start etcd before it does anything else.
 *
 * @param permit lists the members to query before the start
 * @param conditions named values that must be unchanged at the next start
 * @param commandLine the binary and its arguments; none may contain a line break
 */
public record RestartRecord(
    RestartPermit permit, Map<String, String> conditions, List<String> commandLine) {
  /**
   * The first line of the file. A record with another first line is from another e2d version, and
   * is ignored.
   */
  private static final String FORM = "restart 1";

  private static final String CLUSTER = "cluster ";
  private static final String MEMBER = "member ";
  private static final String URL = "url ";
  private static final String OTHER = "other ";
  private static final String CONDITION = "condition ";
  private static final String WORD = "word ";

  /** The prefix of the last line, which holds a checksum of all other lines. */
  private static final String SUM = "sum ";

  public RestartRecord {
    conditions = Map.copyOf(conditions);
    commandLine = List.copyOf(commandLine);
  }

  /**
   * Returns the files whose replacement invalidates the record: the etcd binary and one file of the
   * e2d installation. The latter reveals a change of the e2d version, and another version may have
   * run operations without revoking the permit.
   *
   * @param home the installation directory of e2d
   */
  public static List<Path> programs(Path etcd, Path home) {
    return List.of(etcd, home.resolve("lib").resolve("appliance.args"));
  }

  /** Returns the content of the file. */
  public String text() {
    List<String> lines = new ArrayList<>(List.of(FORM));
    lines.add(CLUSTER + HexId.format(permit.clusterId()));
    lines.add(MEMBER + HexId.format(permit.memberId()));
    lines.add(URL + permit.peerUrl());
    permit
        .others()
        .forEach(o ->
            lines.add(OTHER + HexId.format(o.memberId()) + ' ' + o.peerUrl() + ' ' + o.gossip()));
    conditions.forEach((name, value) -> lines.add(CONDITION + name + '=' + value));
    commandLine.forEach(word -> lines.add(WORD + word));
    return withSum(lines);
  }

  private static String withSum(List<String> lines) {
    String text = String.join("\n", lines) + "\n";
    CRC32 sum = new CRC32();
    sum.update(text.getBytes(StandardCharsets.UTF_8));
    return text + SUM + sum.getValue() + "\n";
  }

  /** Parses the file's content; empty if it is incomplete, modified, or in another format. */
  public static Optional<RestartRecord> parse(String text) {
    List<String> lines = text.lines().toList();
    if (lines.isEmpty()
        || !lines.get(0).equals(FORM)
        || !text.equals(withSum(lines.subList(0, lines.size() - 1)))) {
      return Optional.empty();
    }
    try {
      Map<String, String> conditions = new LinkedHashMap<>();
      for (String line : all(lines, CONDITION)) {
        int equals = line.indexOf('=');
        conditions.put(line.substring(0, equals), line.substring(equals + 1));
      }
      RestartPermit permit =
          new RestartPermit(
              HexId.parse(one(lines, CLUSTER)),
              HexId.parse(one(lines, MEMBER)),
              one(lines, URL),
              all(lines, OTHER).stream().map(RestartRecord::other).toList());
      return Optional.of(new RestartRecord(permit, conditions, all(lines, WORD)));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }

  private static RestartPermit.Other other(String line) {
    String[] words = line.split(" ", 3);
    return new RestartPermit.Other(HexId.parse(words[0]), words[1], HostPort.parse(words[2], 0));
  }

  private static String one(List<String> lines, String kind) {
    return all(lines, kind).get(0);
  }

  private static List<String> all(List<String> lines, String kind) {
    return lines.stream()
        .filter(line -> line.startsWith(kind))
        .map(line -> line.substring(kind.length()))
        .toList();
  }
}
