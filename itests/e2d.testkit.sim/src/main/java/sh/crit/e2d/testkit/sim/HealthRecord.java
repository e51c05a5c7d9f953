package sh.crit.e2d.testkit.sim;

import java.util.EnumMap;
import java.util.Map;
import sh.crit.e2d.testkit.sim.SimNetwork.Channel;
import sh.crit.e2d.testkit.sim.etcd.Affliction;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.EtcdServer;

/** What was really the case on a machine, whatever its node has measured. */
final class HealthRecord {
  /**
   * For so long a node may go by what is no longer true, because measuring and gossip take time.
   */
  static final long DELAY = 25_000_000_000L;

  /** What can be true of a machine. Several hold at once. */
  enum State {
    /** Its member takes part in Raft, and reaches the leader if there is one. */
    WORKS,
    /** Its member does not work, and not because it loads. */
    FAILS,
    HANGS,
    DOES_NOT_HANG,
    BAD_DISK,
    GOOD_DISK,
    LACKS_PROCESSOR,
    HAS_PROCESSOR,
    BROKEN_LINK,
    /** It has no data. */
    EMPTY,
    /** Other nodes cannot know its measurements, or its appliance has no memory of this time. */
    UNKNOWN
  }

  private final Simulation sim;
  private final Machine machine;
  private final Map<State, Long> last = new EnumMap<>(State.class);

  HealthRecord(Simulation sim, Machine machine) {
    this.sim = sim;
    this.machine = machine;
  }

  void update() {
    EtcdHost host = machine.host();
    boolean works =
        host.server().filter(s -> s.booted() && !s.isStuck() && !s.hangs()).isPresent()
            && sim.leader().stream().allMatch(l -> reaches(Channel.PEER, l));
    boolean hangs = host.server().filter(EtcdServer::hangs).isPresent();
    boolean broken = host.suffers(Affliction.STALLED_DISK) || machine.diskContent().isFull();
    boolean loads = !hangs && !broken && host.server().filter(s -> !s.booted()).isPresent();
    note(State.WORKS, works);
    note(State.FAILS, broken || (!works && !loads));
    note(State.HANGS, hangs);
    note(State.DOES_NOT_HANG, !hangs);
    note(State.BAD_DISK, broken || machine.hasSlowDisk());
    note(State.GOOD_DISK, !broken && !machine.hasSlowDisk());
    note(State.LACKS_PROCESSOR, host.suffers(Affliction.LACKS_PROCESSOR));
    note(State.HAS_PROCESSOR, !host.suffers(Affliction.LACKS_PROCESSOR));
    note(State.BROKEN_LINK, !sim.machines().stream().allMatch(m -> reaches(Channel.PEER, m)));
    note(State.EMPTY, host.disk().data().isEmpty());
    note(
        State.UNKNOWN,
        !machine.measures()
            || !machine.isAwake()
            || !sim.machines().stream().allMatch(m -> reaches(Channel.GOSSIP, m)));
  }

  private boolean reaches(Channel channel, Machine other) {
    return sim.network().connected(channel, machine.node(), other.node());
  }

  private void note(State state, boolean holds) {
    if (holds) {
      last.put(state, sim.world().now());
    }
  }

  boolean lately(State state) {
    return within(DELAY, state);
  }

  boolean within(long nanos, State state) {
    return last.containsKey(state) && sim.world().now() - last.get(state) <= nanos;
  }
}
