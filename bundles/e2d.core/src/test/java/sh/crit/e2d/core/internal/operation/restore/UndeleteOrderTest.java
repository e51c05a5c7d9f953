package sh.crit.e2d.core.internal.operation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OrderBench;
import sh.crit.e2d.core.internal.operation.OrderService;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.operation.Order;
import sh.crit.e2d.internal.operation.OrderView;
import sh.crit.e2d.internal.operation.PreparedOrder;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.internal.standby.StandbyOrders;

/** Which clusters take an undeletion, and what is noted of it. */
class UndeleteOrderTest {
  private static final Order ORDER = Order.of(Order.Kind.UNDELETE, "--namespace=shop", "");

  private final OrderBench bench = new OrderBench();
  private final List<Undeletions.Target> targets = new ArrayList<>();

  private record Role(boolean isStandby) implements StandbyOrders {
    @Override
    public PreparedOrder takeover(boolean force) {
      throw new AssertionError();
    }

    @Override
    public PreparedOrder follow(String url) {
      throw new AssertionError();
    }
  }

  UndeleteOrderTest() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    bench.preChangeBackup.configured = true;
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.answering = Set.of(1L, 2L);
  }

  private OrderService orders(boolean standby) {
    return bench.orders(
        new Role(standby),
        (order, confirming, target, progress) -> {
          targets.add(target);
          return PreparedOrder.of("7", List.of(), () -> List.of("written"));
        });
  }

  private void assertRefused(String words, boolean standby) {
    E2dException e =
        assertThrows(E2dException.class, () -> orders(standby).order(ORDER, line -> {}));
    assertTrue(e.getMessage().contains(words), e.getMessage());
    assertEquals(List.of(), targets);
  }

  @Test
  void isConfirmedAndNotedWithoutABackup() throws E2dException {
    bench.etcds.files.put(2L, new DatabaseFile(1800, 900, 2000));
    OrderService orders = orders(false);
    OrderView plan = orders.order(ORDER, line -> {});
    assertFalse(plan.done());
    assertEquals(
        List.of("written"), orders.order(ORDER.confirmed(plan.planId()), line -> {}).effects());
    assertEquals("undelete «--namespace=shop»", orders.past().get(0).order());
    assertEquals(1000, targets.get(0).room());
    assertEquals(2, targets.get(0).endpoints().size());
  }

  @Test
  void clustersThatTakeNoWritesRefuse() {
    assertRefused("is a standby", true);
    bench.etcds.problems =
        List.of("memberID:" + Long.toUnsignedString(EtcdStandby.FENCE_MARK + 1) + " alarm:CORRUPT");
    assertRefused("is fenced", false);
    bench.etcds.problems = List.of("memberID:1 alarm:NOSPACE");
    assertRefused("quota", false);
    bench.etcds.reading = Optional.empty();
    assertRefused("no quorum", false);
  }
}
