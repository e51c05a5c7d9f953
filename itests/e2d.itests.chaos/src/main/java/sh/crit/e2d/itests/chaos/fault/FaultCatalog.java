package sh.crit.e2d.itests.chaos.fault;

import static sh.crit.e2d.itests.chaos.fault.Fault.Role.ALONE;
import static sh.crit.e2d.itests.chaos.fault.Fault.Role.BRIEF;
import static sh.crit.e2d.itests.chaos.fault.Fault.Role.FIRST;
import static sh.crit.e2d.itests.chaos.fault.Fault.Role.ORDER;
import static sh.crit.e2d.itests.chaos.fault.Fault.Role.SICKNESS;
import static sh.crit.e2d.itests.chaos.fault.Fault.Trait.LIBFAKETIME;
import static sh.crit.e2d.itests.chaos.fault.Fault.Trait.NFT;
import static sh.crit.e2d.itests.chaos.fault.Fault.Trait.ON_REQUEST;
import static sh.crit.e2d.itests.chaos.fault.Fault.Trait.ROOT;
import static sh.crit.e2d.itests.chaos.fault.Fault.Trait.STALLS_QUORUM;
import static sh.crit.e2d.itests.chaos.fault.Fault.Trait.TAKES_DATA;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** All faults, by their names on the command line and in the report. */
public final class FaultCatalog {
  /** In the order of the report. */
  public static final List<Fault> ALL =
      List.of(
          fault("kill-etcd", BRIEF, ProcessFaults::killEtcd),
          fault("kill-appliance", BRIEF, ProcessFaults::killAppliance),
          fault("kill-both", BRIEF, ProcessFaults::killBoth),
          fault("swap-bundles", BRIEF, BundleSwaps::play),
          fault("wipe", BRIEF, ProcessFaults::wipe, TAKES_DATA),
          fault("corrupt", BRIEF, ProcessFaults::corrupt, TAKES_DATA),
          fault("full-disk", BRIEF, ProcessFaults::fullDisk),
          fault("freeze-etcd", BRIEF, ProcessFaults::freezeEtcd),
          fault("freeze-appliance", BRIEF, ProcessFaults::freezeAppliance),
          fault("freeze-both", BRIEF, ProcessFaults::freezeBoth),
          fault("power-cycle", ALONE, ProcessFaults::powerCycle),
          fault("majority-dies", ALONE, ProcessFaults::majorityDies),
          fault("cut-bootstrap", ALONE, PowerCuts::bootstrap, ROOT),
          fault("cut-restore", ALONE, PowerCuts::restore, ROOT),
          fault("cut-order-restore", ALONE, PowerCuts::restoreCommand, ROOT),
          fault("cut-defrag", ALONE, PowerCuts::defrag, ROOT),
          fault("cut-upgrade", ALONE, PowerCuts::upgrade, ROOT),
          fault("cut-config-set", ALONE, PowerCuts::configSet, ROOT),
          fault("isolate", BRIEF, LinkFaults::isolate),
          fault("one-way", BRIEF, LinkFaults::oneWay),
          fault("flap", BRIEF, LinkFaults::flap),
          fault("split", ALONE, LinkFaults::split),
          fault("slow", FIRST, LinkFaults::slow),
          fault("peer-port", SICKNESS, LinkFaults::peerPort, NFT),
          fault("client-port", SICKNESS, LinkFaults::clientPort, NFT),
          fault("congested-link", SICKNESS, LinkFaults::congested, STALLS_QUORUM),
          fault("order-pause", BRIEF, Ordered::pause),
          fault("order-leave", BRIEF, Ordered::leave, TAKES_DATA),
          fault("order-remove", ORDER, Ordered::remove, TAKES_DATA),
          fault("order-move-leader", ORDER, Ordered::moveLeader),
          fault("order-defrag", ORDER, Ordered::defrag),
          fault("order-restart", ORDER, Ordered::restart),
          fault("rolling-restart", ALONE, Scenarios::rollingRestart),
          fault("reset-each", ALONE, Scenarios::resetEach),
          fault("majority-returns", ALONE, Scenarios::majorityReturns),
          fault("minority-dies", ALONE, Scenarios::minorityDies),
          fault("new-addresses", ALONE, Scenarios::newAddresses),
          fault("grow-and-shrink", ALONE, Scenarios::growAndShrink),
          fault("majority-loses-data", ALONE, Losses::majorityLosesData),
          fault("total-loss", ALONE, Losses::totalLoss),
          fault("upgrade-and-loss", ALONE, Losses::upgradeAndTotalLoss),
          fault("intruder", ALONE, Intrusion::play),
          fault("wrong-flag", ALONE, Scenarios::wrongFlag),
          fault("omitted-keys", ALONE, Scenarios::omittedKeys),
          fault("stalled-store", ALONE, StoreFaults::stalled, ROOT),
          fault("filling-disk", ALONE, StoreFaults::fillingDisk),
          fault("order-restore", ALONE, Losses::orderedRestore),
          fault("replace-killed", FIRST, ReplacedMachines::killed, TAKES_DATA),
          fault("replace-announced", ALONE, ReplacedMachines::announced),
          fault("replace-majority", ALONE, ReplacedMachines::majority),
          fault("replace-all", ALONE, ReplacedMachines::all),
          fault("all-stopped", ALONE, ReplacedMachines::stopped),
          fault("sole-voter-leaves", ALONE, ReplacedMachines::soleVoterLeaves),
          fault("slow-disk", FIRST, UnhealthyDisks::slowLeader, ROOT),
          fault("all-slow", ALONE, UnhealthyDisks::allSlow, ROOT),
          fault("stalled-disk", SICKNESS, UnhealthyDisks::stalled, ROOT),
          fault("disk-stays-full", SICKNESS, UnhealthyDisks::staysFull),
          fault("read-only-disk", SICKNESS, UnhealthyDisks::readOnly, ROOT),
          fault("crashes", SICKNESS, UnhealthyMachines::crashes),
          fault("killed-for-memory", SICKNESS, UnhealthyMachines::killedForMemory, ROOT),
          fault("little-memory", SICKNESS, UnhealthyMachines::littleMemory, ROOT),
          fault("processor-limit", SICKNESS, UnhealthyMachines::cpuLimit, ROOT),
          fault("busy-neighbours", FIRST, UnhealthyMachines::busyNeighbours, ROOT),
          fault("wrong-clock", SICKNESS, UnhealthyMachines::wrongClock, LIBFAKETIME),
          fault("few-files", SICKNESS, UnhealthyMachines::fewFiles),
          fault("stopped-etcd", SICKNESS, Hangs::stopped),
          fault("hung-follower", SICKNESS, Hangs::follower),
          fault("hung-leader", FIRST, Hangs::leader),
          fault("hung-followers", ALONE, Hangs::twoFollowers),
          fault("hung-and-dead", ALONE, Hangs::withOthersDead),
          fault("hung-and-adopted", ALONE, Hangs::adopted),
          fault("hung-and-held", ALONE, Hangs::held),
          fault("hung-at-file-limit", ALONE, Hangs::atLimitOfFiles),
          fault("changed-follower", FIRST, ChangedValues::follower, TAKES_DATA),
          fault("changed-leader", ALONE, ChangedValues::leader),
          fault("changed-running", ALONE, ChangedValues::running),
          fault("changed-unnoticed", ALONE, ChangedValues::unnoticed, ON_REQUEST),
          fault("corruption-alarm", ALONE, ChangedValues::alarm),
          fault("full-load", ALONE, HardWork::fullLoad),
          fault("slow-start", ALONE, HardWork::slowStart, ROOT),
          fault("slow-defrag", ALONE, HardWork::slowDefragmentation, ROOT),
          fault("fragment", ALONE, Fragmentation::play),
          fault("change-file", ALONE, SavedFileVerdict::change),
          fault("store-cut", BRIEF, LostStores::cut),
          fault("store-down", ALONE, LostStores::down),
          fault("store-emptied", ORDER, LostStores::emptied),
          fault("owner-compact", ORDER, OwnerChores::compact),
          fault("owner-defrag", ORDER, OwnerChores::defrag),
          fault("owner-replace", ALONE, OwnerChores::replace),
          fault("owner-upgrade", ALONE, OwnerChores::upgrade),
          fault("owner-users", ALONE, OwnerChores::users),
          fault("owner-restore", ALONE, OwnerLosses::restore),
          fault("owner-rebuild", ALONE, OwnerLosses::rebuild),
          fault("owner-rebuild-same", ALONE, OwnerLosses::rebuildSame),
          fault("owner-rollback", ALONE, OwnerLosses::rollback),
          fault("owner-old-disks", ALONE, OwnerLosses::oldDisks));

  private FaultCatalog() {}

  private static Fault fault(
      String name, Fault.Role role, Consumer<Scene> script, Fault.Trait... traits) {
    return new Fault(name, role, script, Set.of(traits));
  }

  /**
   * Returns a fault.
   *
   * @throws IllegalArgumentException for an unknown name, with the known ones
   */
  public static Fault named(String name) {
    return ALL.stream()
        .filter(fault -> fault.name().equals(name))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no fault '" + name + "'; there are " + ALL.stream().map(Fault::name).toList()));
  }

  /** Returns those that are played without being named. */
  public static List<Fault> drawn() {
    return ALL.stream().filter(fault -> !fault.has(ON_REQUEST)).toList();
  }
}
