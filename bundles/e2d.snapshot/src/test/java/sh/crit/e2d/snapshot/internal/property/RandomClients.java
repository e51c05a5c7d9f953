package sh.crit.e2d.snapshot.internal.property;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import sh.crit.e2d.snapshot.internal.property.ClusterModel.Lease;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Changes the keys, leases and users of one cluster at random, and keeps its model. */
final class RandomClients {
  private static final long[] IDS = {1, 2, 3, -4, Long.MAX_VALUE};
  private static final long[] TTLS = {300, 400, 900, 2000, 100_000};

  final ClusterModel model = new ClusterModel();
  private final SingleNode node;
  private final Gateway etcd;
  private final JumpingClock clock;
  private final Random random;

  /** Each idle time is longer, so that none looks like the pace of a client that has died. */
  private long idleSeconds = 200;

  /** Takes over the leases that the cluster was restored with. */
  RandomClients(SingleNode node, JumpingClock clock, Random random) {
    this.node = node;
    this.etcd = node.client;
    this.clock = clock;
    this.random = random;
    for (Map.Entry<Long, Long> lease : etcd.leases().entrySet()) {
      note(new Lease(lease.getKey(), lease.getValue(), 0));
    }
    see();
  }

  private void see() {
    model.see(etcd.keys(), etcd.users(), clock.now());
  }

  void settle() {
    see();
    node.awaitStored(model.revision());
  }

  void step() {
    switch (random.nextInt(10)) {
      case 0 -> etcd.call("kv/deleterange", "{'key':'%s'}", RealEtcd.base64(key()));
      case 1 -> anyLease().ifPresent(this::revoke);
      case 2 -> anyLease().ifPresent(lease -> lease.keptAlive = !lease.keptAlive);
      case 3 -> idle();
      case 4, 5, 6, 7 -> grant();
      default -> write();
    }
    settle();
  }

  private String key() {
    return "k" + random.nextInt(12);
  }

  void write() {
    etcd.put(
        key(),
        "v" + random.nextInt(),
        anyLease().filter(l -> random.nextBoolean()).map(l -> l.id).orElse(0L));
  }

  private Optional<Lease> anyLease() {
    List<Lease> living = model.living();
    int draw = random.nextInt(1000);
    return living.isEmpty() ? Optional.empty() : Optional.of(living.get(draw % living.size()));
  }

  /** An ID that is in use is revoked and granted again at once. */
  private void grant() {
    long id = IDS[random.nextInt(IDS.length)];
    model.living().stream().filter(lease -> lease.id == id).forEach(this::revoke);
    Lease lease = new Lease(id, TTLS[random.nextInt(TTLS.length)], model.revision());
    clock.renewed(id);
    etcd.call("lease/grant", "{'ID':'%d','TTL':%d}", id, lease.ttl);
    note(lease);
    if (random.nextInt(4) > 0) {
      etcd.put(key(), "held", id);
    }
  }

  private void note(Lease lease) {
    model.leases.add(lease);
    lease.keptAlive = random.nextBoolean();
    renew(lease);
  }

  private void renew(Lease lease) {
    etcd.call("lease/keepalive", "{'ID':'%d'}", lease.id);
    clock.renewed(lease.id);
    lease.deadline = clock.now().plusSeconds(lease.ttl);
  }

  private void revoke(Lease lease) {
    etcd.call("lease/revoke", "{'ID':'%d'}", lease.id);
    lease.ended = true;
    see();
  }

  /** Lets minutes pass without a write. */
  void idle() {
    idleSeconds += 100 + random.nextInt(100);
    for (Lease lease : model.living()) {
      if (!lease.keptAlive && lease.deadline.isBefore(clock.now().plusSeconds(idleSeconds + 60))) {
        // It would run out meanwhile, and the deletion of its keys would be a write.
        revoke(lease);
      }
    }
    settle();
    clock.jump(idleSeconds);
    model.living().stream().filter(lease -> lease.keptAlive).forEach(this::renew);
  }

  void changeUsers() {
    Gateway.Users users = model.users();
    String name = users.names().contains("root") ? "user" + random.nextInt(2) : "root";
    if (users.names().contains(name)) {
      etcd.call("auth/user/delete", "{'name':'%s'}", name);
    } else {
      etcd.call("auth/user/add", "{'name':'%s','password':'%s'}", name, Gateway.PASSWORD);
    }
    if (name.equals("root")) {
      etcd.call("auth/user/grant", "{'user':'root','role':'root'}");
      etcd.call("auth/enable", "{}");
    }
    see();
    write();
    settle();
  }
}
