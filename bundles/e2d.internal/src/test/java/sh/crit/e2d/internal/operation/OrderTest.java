package sh.crit.e2d.internal.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.operation.Order.Kind;

class OrderTest {
  @Test
  void subjectsAndIntentsMeanTheSame() throws E2dException {
    assertMeans(Kind.PAUSE, "", new Order.Pause());
    assertMeans(Kind.RESUME, "", new Order.Resume());
    assertMeans(Kind.LEAVE, "", new Order.Leave());
    assertMeans(Kind.BOOTSTRAP, "", new Order.Bootstrap());
    assertMeans(Kind.FORGET, "", new Order.Forget(List.of()));
    assertMeans(Kind.FORGET, "i-1 i-2", new Order.Forget(List.of("i-1", "i-2")));
    assertMeans(Kind.REMOVE, "all", new Order.Remove("all"));
    assertMeans(Kind.MOVE_LEADER, "", new Order.MoveLeader(Optional.empty()));
    assertMeans(Kind.MOVE_LEADER, "n2", new Order.MoveLeader(Optional.of("n2")));
    assertMeans(Kind.RESTART, "n1", new Order.Restart(Optional.of("n1")));
    assertMeans(Kind.UPGRADE, "", new Order.Upgrade(Optional.empty(), Optional.empty()));
    assertMeans(
        Kind.UPGRADE,
        "/a/etcd",
        new Order.Upgrade(Optional.of(Path.of("/a/etcd")), Optional.empty()));
    assertMeans(Kind.DEFRAG, "", new Order.Defrag(false));
    assertMeans(Kind.DEFRAG, "all", new Order.Defrag(true));
    assertMeans(Kind.RECOVER, "n1", new Order.Recover("n1"));
    assertMeans(Kind.RESTORE, "4@12", new Order.Restore("4@12"));
    assertMeans(Kind.TAKEOVER, "", new Order.Takeover(false));
    assertMeans(Kind.TAKEOVER, "force", new Order.Takeover(true));
    assertMeans(
        Kind.UNDELETE,
        "--prefix=/a%20--all%2520\n --at=10m --overwrite",
        new Order.Undelete("", "/a --all%20\n", "", "", false, "10m", true, ""));
    assertMeans(Kind.FOLLOW, "file:///b", new Order.Follow(Optional.of("file:///b")));
  }

  private static void assertMeans(Kind kind, String subject, Order.Intent intent)
      throws E2dException {
    Order order = Order.of(kind, subject, "");
    assertEquals(intent, order.intent());
    assertEquals(order, intent.order());
  }

  @Test
  void eachKindHasAnIntentOfItsOwn() throws E2dException {
    for (Kind kind : Kind.values()) {
      assertEquals(kind, Order.of(kind, "", "").intent().order().kind());
    }
  }

  @Test
  void refusesASubjectThatTheKindCannotHave() {
    for (Kind kind : List.of(Kind.DEFRAG, Kind.UPGRADE, Kind.UNDELETE)) {
      E2dException e = assertThrows(E2dException.class, Order.of(kind, "n2", "")::intent);
      assertEquals(ErrorCode.PRECONDITION_FAILED, e.code());
    }
  }

  @Test
  void aConfirmationChangesNothingElse() {
    assertEquals(
        new Order(Kind.REMOVE, "n2", "7e1", true),
        new Order(Kind.REMOVE, "n2", "", true).confirmed("7e1"));
  }
}
