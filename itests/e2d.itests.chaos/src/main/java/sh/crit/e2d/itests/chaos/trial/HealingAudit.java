package sh.crit.e2d.itests.chaos.trial;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.fault.Excuses;

/** Finds the steps against unhealthy members in the nodes' logs, and judges them by the faults. */
final class HealingAudit {
  private static final Pattern DECISION =
      Pattern.compile(
          "(?m)^(.*) member=\"(.*?)\" round=\\S+ situation=\"(\\d+)\" status=\\S+ step=\"(.*?)\"");

  private final List<Path> logs;
  private final Map<Path, Long> bytesRead = new HashMap<>();
  private boolean recognised;

  /** Takes the log of each node. */
  HealingAudit(List<Path> logs) {
    this.logs = logs;
  }

  private record Action(String actor, int situation, String reason, String step) {}

  /** Judges the actions since the last call, and hands a line for each to one of the two. */
  void judge(Excuses excuses, Consumer<String> justified, Consumer<String> violation) {
    for (Action action : newActions()) {
      String what =
          "action of %s: %s: %s".formatted(action.actor(), action.step(), action.reason());
      if (isJustified(action, excuses.victims(action.situation()))) {
        justified.accept("justified " + what);
      } else {
        violation.accept("false " + what);
      }
    }
    if (!recognised) {
      violation.accept("no decision is recognised in " + logs);
    }
  }

  /**
   * A node restarts only its own etcd. Other steps have to be taken by a victim, or to name one.
   */
  private static boolean isJustified(Action action, Set<String> victims) {
    return victims.contains(action.actor())
        || (action.situation() != Excuses.HUNG_ETCD
            && Stream.of(action.reason().split("\\W+", -1)).anyMatch(victims::contains));
  }

  private List<Action> newActions() {
    List<Action> actions = new ArrayList<>();
    for (Path log : logs) {
      for (MatchResult decision : DECISION.matcher(newLines(log)).results().toList()) {
        recognised = true;
        int situation = Integer.parseInt(decision.group(3));
        String step = decision.group(4);
        boolean heals = situation >= Excuses.UNHEALTHY_LEADER && situation <= Excuses.DATA_DIFFERS;
        if (heals && !step.equals("none")) {
          actions.add(new Action(decision.group(2), situation, decision.group(1), step));
        }
      }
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
}
