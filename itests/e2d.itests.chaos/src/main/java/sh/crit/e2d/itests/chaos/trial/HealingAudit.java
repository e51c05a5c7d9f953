package sh.crit.e2d.itests.chaos.trial;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the steps against sick members in the nodes' logs, and judges them by the fault of that
 * time. No fault changes a value and no spare waits, so no replacement of a member is justified.
 */
final class HealingAudit {
  private static final int SICK_LEADER = 23;
  private static final int HUNG_ETCD = 24;
  private static final int DATA_DIFFERS = 26;
  private static final Duration HUNG_AFTER = Duration.ofSeconds(30);

  /** The faults that leave their victims alive, but worse off than the other nodes. */
  private static final Set<String> SICKENING =
      Set.of("freeze-etcd", "freeze-both", "isolate", "split", "one-way", "flap", "full-disk");

  private static final Pattern DECISION =
      Pattern.compile(
          "(?m)^(.*) member=\"(.*?)\" round=\\S+ situation=\"(\\d+)\" status=\\S+ step=\"(.*?)\"");

  private final List<Path> logs;
  private final Map<Path, Long> bytesRead = new HashMap<>();
  private final Map<Path, String> members = new HashMap<>();
  private final List<String> falseActions = new ArrayList<>();
  private int justified;

  /** Takes the log of each node, which also stands for that node in {@link #judge}. */
  HealingAudit(List<Path> logs) {
    this.logs = logs;
  }

  private record Action(Path node, int situation, String reason, String step) {}

  /** Judges the actions since the last call, and returns a line of the report for each. */
  List<String> judge(String fault, List<Path> victims, Duration lasted) {
    List<String> lines = new ArrayList<>();
    for (Action action : newActions()) {
      String what = "action during %s: %s: %s".formatted(fault, action.step(), action.reason());
      if (isJustified(action, fault, victims, lasted)) {
        justified++;
        lines.add("justified " + what);
      } else {
        falseActions.add("false " + what);
        lines.add("false " + what);
      }
    }
    return lines;
  }

  private boolean isJustified(Action action, String fault, List<Path> victims, Duration lasted) {
    boolean byVictim = victims.contains(action.node());
    return switch (action.situation()) {
      case SICK_LEADER ->
          SICKENING.contains(fault)
              && !byVictim
              && victims.stream().map(members::get).anyMatch(action.reason()::contains);
      case HUNG_ETCD ->
          fault.equals("freeze-etcd") && byVictim && lasted.compareTo(HUNG_AFTER) >= 0;
      default -> false;
    };
  }

  private List<Action> newActions() {
    List<Action> actions = new ArrayList<>();
    for (Path log : logs) {
      for (MatchResult decision : DECISION.matcher(newLines(log)).results().toList()) {
        members.put(log, decision.group(2));
        int situation = Integer.parseInt(decision.group(3));
        String step = decision.group(4);
        if (situation >= SICK_LEADER && situation <= DATA_DIFFERS && !step.equals("none")) {
          actions.add(new Action(log, situation, decision.group(1), step));
        }
      }
    }
    if (members.isEmpty()) {
      throw new IllegalStateException("no decision is recognised in " + logs);
    }
    return actions;
  }

  private String newLines(Path log) {
    if (!Files.exists(log)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(bytesRead.getOrDefault(log, 0L));
      // In this encoding, characters and bytes have the same positions.
      String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      int complete = text.lastIndexOf('\n') + 1;
      bytesRead.merge(log, (long) complete, Long::sum);
      return text.substring(0, complete);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  int justified() {
    return justified;
  }

  List<String> falseActions() {
    return List.copyOf(falseActions);
  }
}
