package sh.crit.e2d.itests.chaos.plan;

import java.util.List;
import java.util.Optional;

/** The pairs of a setting and a fault that make no sense, and are therefore never played. */
public final class Senseless {
  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "size=1",
              "a single member has no links to others",
              "isolate split one-way flap slow peer-port client-port congested-link"),
          new Rule(
              "size=1",
              "it takes other members",
              "majority-dies majority-returns minority-dies order-leave order-remove"
                  + " order-move-leader all-slow hung-follower hung-followers hung-and-dead"),
          new Rule(
              "size=1",
              "a single member has nothing to be compared with",
              "wrong-clock busy-neighbours changed-follower changed-leader changed-running"
                  + " changed-unnoticed corruption-alarm"),
          new Rule(
              "size=1",
              "without the only copy of the data, that is total-loss",
              "wipe corrupt reset-each majority-loses-data replace-killed replace-majority"),
          new Rule("size=3", "there are other voters", "sole-voter-leaves"),
          new Rule("size=5", "there are other voters", "sole-voter-leaves"),
          new Rule("spares=0", "nobody could take over", "sole-voter-leaves"),
          new Rule("platform=off", "only a platform gives notice", "replace-announced"),
          new Rule(
              "backups=off",
              "there is nothing to restore",
              "total-loss order-restore replace-all upgrade-and-loss"),
          new Rule("backups=off", "there is no store", "stalled-store filling-disk"),
          new Rule("etcd=3.4", "it goes from 3.5 to 3.6", "upgrade-and-loss"),
          new Rule("etcd=3.6", "it goes from 3.5 to 3.6", "upgrade-and-loss"),
          new Rule("etcd=3.7", "it goes from 3.5 to 3.6", "upgrade-and-loss"),
          new Rule("backups=off", "a backup starts the comparison", "changed-running"),
          new Rule("checks=off", "only etcd's own check raises the alarm", "corruption-alarm"),
          new Rule("clients=silent", "the load is made by clients", "full-load"),
          new Rule(
              "database=2MB", "it would be over at once", "slow-start slow-defrag stalled-store"));

  private record Rule(String setting, String reason, List<String> faults) {
    Rule(String setting, String reason, String faults) {
      this(setting, reason, List.of(faults.split(" ", -1)));
    }
  }

  private Senseless() {}

  /** Only backups are encrypted, and their key is derived from that of the authority. */
  static boolean isSensible(SetUp setUp) {
    return !setUp.has(Factor.ENCRYPTION) || (setUp.has(Factor.TLS) && setUp.has(Factor.BACKUPS));
  }

  /** Returns why a fault makes no sense with these settings; empty if it does. */
  public static Optional<String> why(String fault, List<String> settings) {
    return RULES.stream()
        .filter(rule -> rule.faults().contains(fault) && settings.contains(rule.setting()))
        .map(
            rule -> "%s makes no sense with %s: %s".formatted(fault, rule.setting(), rule.reason()))
        .findFirst();
  }

  /** Returns the names of all faults that are mentioned here. */
  static List<String> mentioned() {
    return RULES.stream().flatMap(rule -> rule.faults().stream()).toList();
  }
}
