package sh.crit.e2d.commands;

import java.util.List;
import java.util.Optional;

/** Tells a user who has typed a command or a flag of etcdctl what to type instead. */
public final class EtcdctlHints {
  private EtcdctlHints() {}

  /**
   * Returns the hint that ends the error message for an unknown command or flag: the e2d equivalent
   * if it is one of etcdctl's, or else the most similar known word.
   */
  public static String orNearest(String typed, List<String> known) {
    return of(typed).orElseGet(() -> NearMatch.hint(typed, known));
  }

  static Optional<String> of(String typed) {
    return Optional.ofNullable(advice(typed.split("=", 2)[0])).map(text -> "; " + text);
  }

  private static String advice(String typed) {
    return switch (typed) {
      case "snapshot save" ->
          "e2d snapshot takes a backup, and e2d snapshot export --file FILE then writes it to a snapshot file";
      case "snapshot restore" ->
          "e2d restore BACKUP restores the cluster, e2d restore --at TIME does a point-in-time recovery,"
              + " and e2d restore --to DIR creates a data directory";
      case "member" ->
          "use e2d members or e2d remove NAME. New nodes join and are promoted automatically";
      case "endpoint" -> "use e2d members or e2d health --all";
      case "alarm" -> "e2d status shows etcd's alarms";
      case "check" -> "e2d doctor checks disks, network and clocks";
      case "downgrade" -> "e2d upgrade VERSION changes the version of etcd";
      case "switchover", "promote" ->
          "e2d takeover promotes a standby cluster, and e2d move-leader transfers leadership";
      case "get",
          "put",
          "del",
          "txn",
          "watch",
          "lease",
          "lock",
          "elect",
          "compaction",
          "auth",
          "user",
          "role" ->
          "use etcdctl " + typed + " with the client URL that e2d status shows";
      case "--endpoints", "--cacert", "--cert" ->
          "e2d connects to the node on this machine, which --config FILE selects";
      case "-w", "--write-out" -> "use -o json for JSON output";
      default -> null;
    };
  }
}
