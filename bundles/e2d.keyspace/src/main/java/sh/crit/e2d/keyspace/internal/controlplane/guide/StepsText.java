package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.common.text.ShellQuoting;
import sh.crit.e2d.internal.snapshot.ControlPlanes.RestoreGuide;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;

/**
 * Builds the text of a restore guide, as comments and commands that are safe to paste into a shell.
 * A "stored" value is one that comes from the backup, and so is untrusted.
 */
final class StepsText {
  private static final Pattern PLAIN_PATH = Pattern.compile("(/[\\w.@+:=,-]++)++");
  private static final int LONGEST_VALUE = 255;
  private static final int LONGEST_LIST = 40;

  private final List<String> lines = new ArrayList<>();
  private final Map<String, String> generated = new TreeMap<>();
  private final Path snapshot;
  private final Path directory;
  private final Path etcdutl;

  StepsText(Path snapshot, Path directory, Path etcdutl) {
    this.snapshot = snapshot;
    this.directory = directory;
    this.etcdutl = etcdutl;
  }

  /**
   * Replaces each character that a shell or a terminal could interpret with an underscore. Text in
   * shell comments needs this too, because an interactive zsh does not recognize comments.
   */
  static String inert(String stored) {
    String start = stored.substring(0, Math.min(stored.length(), LONGEST_VALUE));
    return start.replaceAll("[^\\w./@+:=, -]", "_");
  }

  /** Sanitizes a stored value, and returns it as one quoted shell word. */
  static String word(String stored) {
    return ShellQuoting.word(inert(stored));
  }

  static boolean isPlainPath(String path) {
    return path.length() <= LONGEST_VALUE
        && PLAIN_PATH.matcher(path).matches()
        && StaticPod.clean(path).equals(path);
  }

  /** Adds a comment. Stored values belong in {@link #list}, or must pass through {@link #inert}. */
  void comment(String text) {
    text.lines().forEach(line -> lines.add("# " + line));
  }

  void section(String text) {
    lines.add("");
    comment(text);
  }

  /** Adds a comment that lists stored values under a heading. Adds nothing if there are none. */
  void list(String heading, Collection<String> stored) {
    if (!stored.isEmpty()) {
      comment(heading);
      stored.stream().limit(LONGEST_LIST).forEach(value -> comment("  " + inert(value)));
    }
    if (stored.size() > LONGEST_LIST) {
      comment("  and " + (stored.size() - LONGEST_LIST) + " more");
    }
  }

  /** Adds commands that run in the export's directory, and stop at the first failure. */
  void block(List<String> commands) {
    lines.add("(cd " + ShellQuoting.word(directory.toAbsolutePath().toString()) + " &&");
    for (int i = 0; i < commands.size(); i++) {
      lines.add("  " + commands.get(i) + (i < commands.size() - 1 ? " &&" : ")"));
    }
  }

  /** Returns a command that fails with a message unless the condition holds. */
  static String require(String condition, String message) {
    return "{ " + condition + " || ! echo " + word(message) + "; }";
  }

  /** Returns a command that fails unless the operator has set the shell variables. */
  static String requireVariables(String... names) {
    return ": " + String.join(" ", Stream.of(names).map(name -> "\"${" + name + ":?}\"").toList());
  }

  /**
   * Returns the data directory as a shell word. If it is not the usual one, adds a command that
   * requires the operator to confirm it.
   */
  String dataDirectory(String stored, String usual, List<String> commands) {
    return stored.equals(usual) ? usual : confirmed("data directory", "DATA_DIR", stored, commands);
  }

  /**
   * Adds a command that fails unless the operator has confirmed a stored path by setting a shell
   * variable to it. Returns a quoted reference to that variable.
   */
  String confirmed(String what, String variable, String stored, List<String> commands) {
    comment("The %s was %s. Set %s to it to confirm.".formatted(what, inert(stored), variable));
    String same =
        isPlainPath(stored) ? "test \"${" + variable + ":?}\" = " + word(stored) : "false";
    commands.add(require(same, variable + " is not the old " + what));
    return "\"$" + variable + "\"";
  }

  /**
   * Returns a command that copies saved files to their old paths. The command fails if a target
   * already exists with different content.
   */
  String copy(String listName, List<String> plainPaths) {
    generate(listName, String.join("", plainPaths.stream().map(path -> path + "\n").toList()));
    return "while read -r f; do if test -e \"$f\"; then cmp \"files$f\" \"$f\";"
        + " else install -D -m 600 \"files$f\" \"$f\"; fi || exit; done <"
        + listName;
  }

  /** Returns commands that restore a member. All arguments are shell words. */
  List<String> restoreEtcd(String dataDir, String name, String peerUrl, String members) {
    Path tool = etcdutl.getParent() == null ? etcdutl : etcdutl.toAbsolutePath();
    // Restore into a subdirectory, because etcdutl refuses a directory that is not empty, such as a
    // mount point with lost+found.
    return List.of(
        require("test ! -e " + dataDir + "/member", "This machine already has etcd data"),
        "%s snapshot restore %s --data-dir=%s/restored --name=%s"
                .formatted(ShellQuoting.word(tool.toString()), snapshot(), dataDir, name)
            + " --initial-advertise-peer-urls=%s --initial-cluster=%s".formatted(peerUrl, members),
        "mv -T %1$s/restored/member %1$s/member && rmdir %1$s/restored".formatted(dataDir));
  }

  /**
   * Returns commands that move any old WAL files out of etcd's wal-dir, and the restored ones into
   * it. The directory itself is not moved, because it can be a mount point or a link.
   */
  static List<String> replaceLog(String dataDir, String walDir) {
    return Stream.of(
            "{ test %2$s -ef %1$s/member/wal || { former=%2$s-former-$(date +%%s)",
            "  mkdir -p -m 700 %2$s \"$former\"",
            "  find %2$s/ -maxdepth 1 -name '*.wal' -exec mv -t \"$former\" {} +",
            "  mv %1$s/member/wal/*.wal %2$s && rmdir %1$s/member/wal; }; }")
        .map(command -> command.formatted(dataDir, walDir))
        .toList();
  }

  String snapshot() {
    return ShellQuoting.word(snapshot.toAbsolutePath().toString());
  }

  void generate(String name, String content) {
    generated.put(name, content);
  }

  RestoreGuide guide() {
    return new RestoreGuide(List.copyOf(lines), Map.copyOf(generated));
  }
}
