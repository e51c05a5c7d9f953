package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the faults of one round explain. Everything else counts against e2d. */
public final class Excuses {
  /** The situation in which another member takes the leadership. */
  public static final int UNHEALTHY_LEADER = 23;

  /** The situation in which a node restarts its etcd. */
  public static final int HUNG_ETCD = 24;

  /** The situation in which a spare replaces a member. */
  public static final int USELESS_MEMBER = 25;

  /** The situation in which a member joins again because of its data. */
  public static final int DATA_DIFFERS = 26;

  /** Ten seconds for another leader, and two for the clients to find a member that works. */
  private static final Duration FAILOVER = Duration.ofSeconds(12);

  private final Map<Integer, Set<String>> actions = new HashMap<>();
  private final Set<String> mute = ConcurrentHashMap.newKeySet();
  private Duration outage = FAILOVER;
  private boolean anyOutage;

  /** Justifies the actions of these situations against a member. */
  public void justify(String member, int... situations) {
    for (int situation : situations) {
      actions.computeIfAbsent(situation, s -> new HashSet<>()).add(member);
    }
  }

  /** Returns the members against which the action of a situation is justified. */
  public Set<String> victims(int situation) {
    return actions.getOrDefault(situation, Set.of());
  }

  /** Lets writes fail for longer. The lock still has to survive. */
  void allowOutage(Duration more) {
    outage = outage.plus(more);
  }

  public Duration outage() {
    return outage;
  }

  /** Records that the fault itself keeps the cluster from serving, which may cost the lock. */
  void explainOutage() {
    anyOutage = true;
  }

  public boolean isOutageExplained() {
    return anyOutage;
  }

  /** Records that the appliance of a member is itself kept from answering. */
  void mute(String member) {
    mute.add(member);
  }

  /** May be called by any thread. */
  public boolean isMute(String member) {
    return mute.contains(member);
  }
}
