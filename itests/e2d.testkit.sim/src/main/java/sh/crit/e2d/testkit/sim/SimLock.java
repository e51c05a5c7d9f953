package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdLock;

/** The lock of each cluster, which needs a quorum and is as slow as its client. */
final class SimLock implements EtcdLock {
  /** The locks of all clusters. */
  static final class Table {
    private final Map<Long, Claim> claims = new HashMap<>();
  }

  /** The holder of a lock, and when the lock expires. */
  private record Claim(Object holder, String words, long untilNanos) {}

  private final Table table;
  private final EtcdCluster client;
  private final World world;

  SimLock(Table table, EtcdCluster client, World world) {
    this.table = table;
    this.client = client;
    this.world = world;
  }

  @Override
  public Answer take(List<String> endpoints, String claim, Duration life, Duration deadline)
      throws E2dException {
    long cluster = client.read(endpoints, deadline).clusterId();
    Claim before = table.claims.get(cluster);
    if (before != null && before.untilNanos() > world.now()) {
      return new Answer.HeldBy(before.words());
    }
    Held held = new Held(endpoints, cluster, claim, life);
    held.claim();
    return new Answer.Taken(held);
  }

  private final class Held implements Hold {
    private final List<String> endpoints;
    private final long cluster;
    private final String words;
    private final Duration life;

    Held(List<String> endpoints, long cluster, String words, Duration life) {
      this.endpoints = endpoints;
      this.cluster = cluster;
      this.words = words;
      this.life = life;
    }

    private void claim() {
      table.claims.put(cluster, new Claim(this, words, world.now() + life.toNanos()));
    }

    private boolean isMine() {
      Claim now = table.claims.get(cluster);
      return now != null && now.holder() == this && now.untilNanos() > world.now();
    }

    @Override
    public void renew(Duration deadline) throws E2dException {
      long there = client.read(endpoints, deadline).clusterId();
      if (there != cluster || !isMine()) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED, "sim.lock", words, "the lock was lost");
      }
      claim();
    }

    @Override
    public void close() {
      try {
        if (client.read(endpoints, life).clusterId() == cluster && isMine()) {
          table.claims.remove(cluster);
        }
      } catch (E2dException e) {
        world.note("the lock of %s could not be released: %s", words, e.getMessage());
      }
    }
  }

  @Override
  public Optional<String> claim(String endpoint, Duration deadline) throws E2dException {
    return Optional.empty();
  }

  @Override
  public void removeLeftovers(String endpoint, Duration deadline) throws E2dException {}
}
