package sh.crit.e2d.itests.chaos.plan;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pairs of a setting and a fault that make no sense, and are therefore never played. */
public final class Senseless {
  /** What {@link #isSensible} demands. */
  public static final String SET_UPS =
      "encryption=on needs backups=on, and keyfile=on or tls=on with issuer=e2d; keyfile=on needs encryption=on; issuer=company needs tls=on and no companions; store=s3 needs backups=on; secondary=on needs backups=on; companions need backups=on and a member each, and go without size=5, spares, checks, platform, zones and volumes; files=on needs companions and encryption=on; envfile=on needs companions";

  private static final String UPGRADES = "upgrade-and-loss owner-upgrade cut-upgrade";

  private static final String ONLY_FOR_COMPANIONS =
      "store-cut store-down store-emptied owner-compact owner-defrag owner-replace owner-upgrade"
          + " owner-users owner-restore owner-rebuild owner-rebuild-same owner-rollback"
          + " owner-old-disks change-file";

  /** All other faults test how a node looks after its own etcd. */
  private static final List<String> FOR_COMPANIONS =
      List.of(
          (ONLY_FOR_COMPANIONS
                  + " kill-etcd kill-appliance kill-both full-disk freeze-etcd freeze-appliance"
                  + " freeze-both power-cycle majority-dies isolate one-way flap slow peer-port"
                  + " client-port rolling-restart majority-returns stalled-store filling-disk"
                  + " stalled-disk read-only-disk wrong-clock swap-bundles order-defrag fragment")
              .split(" ", -1));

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
                  + " order-move-leader all-slow hung-follower hung-followers hung-and-dead"
                  + " owner-replace"),
          new Rule(
              "size=1",
              "a single member has nothing to be compared with",
              "wrong-clock busy-neighbours changed-follower changed-leader changed-running"
                  + " changed-unnoticed corruption-alarm"),
          new Rule(
              "size=1",
              "without the only copy of the data, that is total-loss",
              "wipe corrupt reset-each majority-loses-data replace-killed replace-majority"),
          new Rule("companions=0", "it is about companions", ONLY_FOR_COMPANIONS),
          new Rule("companions=1", "that is store-down", "store-cut"),
          new Rule("companions=3", "the store is on the disk of one", "stalled-store filling-disk"),
          new Rule("passwords=on", "there are users already", "owner-users"),
          new Rule("size=3", "there are other voters", "sole-voter-leaves"),
          new Rule("size=5", "there are other voters", "sole-voter-leaves"),
          new Rule("spares=0", "nobody could take over", "sole-voter-leaves"),
          new Rule("platform=off", "only a platform gives notice", "replace-announced"),
          new Rule("platform=off", "only a platform lists stopped machines", "all-stopped"),
          new Rule(
              "backups=off",
              "there is nothing to restore",
              "total-loss order-restore replace-all upgrade-and-loss cut-restore cut-order-restore"),
          new Rule("backups=off", "there is no store", "stalled-store filling-disk"),
          new Rule("store=directory", "only a bucket keeps old versions", "intruder"),
          new Rule(
              "secondary=on", "a restore with another pair of URLs needs a command", "intruder"),
          new Rule("store=s3", "it needs a store on a node's disk", "stalled-store filling-disk"),
          new Rule("store=s3", "it breaks the link to a directory", "store-cut store-down"),
          new Rule("store=s3", "it deletes the files of a directory", "store-emptied"),
          new Rule("etcd=3.4", "e2d does not come with that etcd", UPGRADES),
          new Rule("etcd=3.7", "there is no newer etcd", UPGRADES),
          new Rule("files=off", "no files are saved", "change-file"),
          new Rule("size=1", "the client's lease may postpone the defragmentation", "fragment"),
          new Rule("backups=off", "a backup starts the comparison", "changed-running"),
          new Rule("checks=off", "only etcd's own check raises the alarm", "corruption-alarm"),
          new Rule("clients=silent", "the load is made by clients", "full-load"),
          new Rule(
              "database=2MB", "it would be over at once", "slow-start slow-defrag stalled-store"));

  private static final Map<String, List<Rule>> RULES_BY_FAULT =
      mentioned().stream()
          .distinct()
          .collect(
              Collectors.toMap(
                  fault -> fault,
                  fault -> RULES.stream().filter(rule -> rule.faults().contains(fault)).toList()));

  private record Rule(String setting, String reason, List<String> faults) {
    Rule(String setting, String reason, String faults) {
      this(setting, reason, List.of(faults.split(" ", -1)));
    }
  }

  private Senseless() {}

  static boolean isSensible(SetUp setUp) {
    boolean hasKey =
        setUp.has(Factor.KEYFILE) || (setUp.has(Factor.TLS) && !setUp.has(Factor.ISSUER));
    return fitsEarlierFactors(setUp) && (!setUp.has(Factor.ENCRYPTION) || hasKey);
  }

  /** The rules in which a value depends only on the factors before it. */
  static boolean fitsEarlierFactors(SetUp setUp) {
    return (!setUp.has(Factor.ENCRYPTION) || setUp.has(Factor.BACKUPS))
        && (!setUp.has(Factor.KEYFILE) || setUp.has(Factor.ENCRYPTION))
        && (!setUp.has(Factor.ISSUER) || (setUp.has(Factor.TLS) && !setUp.has(Factor.COMPANIONS)))
        && (!setUp.has(Factor.STORE) || setUp.has(Factor.BACKUPS))
        && (!setUp.has(Factor.SECONDARY) || setUp.has(Factor.BACKUPS))
        && (!setUp.has(Factor.COMPANIONS) || suitsCompanions(setUp))
        && (!setUp.has(Factor.FILES)
            || (setUp.has(Factor.COMPANIONS) && setUp.has(Factor.ENCRYPTION)))
        && (!setUp.has(Factor.ENVFILE) || setUp.has(Factor.COMPANIONS));
  }

  private static boolean suitsCompanions(SetUp setUp) {
    return setUp.has(Factor.BACKUPS)
        && Stream.of(Factor.SPARES, Factor.CHECKS, Factor.PLATFORM, Factor.ZONES, Factor.VOLUMES)
            .noneMatch(setUp::has)
        && setUp.number(Factor.COMPANIONS) <= setUp.number(Factor.SIZE)
        && setUp.number(Factor.SIZE) <= 3;
  }

  /** Returns why a fault makes no sense with these settings; empty if it does. */
  public static Optional<String> why(String fault, List<String> settings) {
    if (!settings.contains("companions=0") && !FOR_COMPANIONS.contains(fault)) {
      return Optional.of(fault + " makes no sense with companions: it needs nodes that run etcd");
    }
    return RULES_BY_FAULT.getOrDefault(fault, List.of()).stream()
        .filter(rule -> settings.contains(rule.setting()))
        .map(rule -> fault + " makes no sense with " + rule.setting() + ": " + rule.reason())
        .findFirst();
  }

  /** Returns the names of all faults that are mentioned here. */
  static List<String> mentioned() {
    return Stream.concat(
            FOR_COMPANIONS.stream(), RULES.stream().flatMap(rule -> rule.faults().stream()))
        .toList();
  }
}
