package sh.crit.e2d.internal.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.operation.Operation.Kind;

class OperationTest {
  @Test
  void subjectsAndIntentsMeanTheSame() throws E2dException {
    assertMeans(Kind.PAUSE, "", new Operation.Pause());
    assertMeans(Kind.RESUME, "", new Operation.Resume());
    assertMeans(Kind.LEAVE, "", new Operation.Leave());
    assertMeans(Kind.BOOTSTRAP, "", new Operation.Bootstrap());
    assertMeans(Kind.FORGET, "", new Operation.Forget(List.of()));
    assertMeans(Kind.FORGET, "i-1 i-2", new Operation.Forget(List.of("i-1", "i-2")));
    assertMeans(Kind.REMOVE, "all", new Operation.Remove("all"));
    assertMeans(Kind.MOVE_LEADER, "", new Operation.MoveLeader(Optional.empty()));
    assertMeans(Kind.MOVE_LEADER, "n2", new Operation.MoveLeader(Optional.of("n2")));
    assertMeans(Kind.RESTART, "n1", new Operation.Restart(Optional.of("n1")));
    assertMeans(Kind.UPGRADE, "", new Operation.Upgrade(Optional.empty(), Optional.empty()));
    assertMeans(
        Kind.UPGRADE,
        "/a/etcd",
        new Operation.Upgrade(Optional.of(Path.of("/a/etcd")), Optional.empty()));
    assertMeans(Kind.DEFRAG, "", new Operation.Defrag(false));
    assertMeans(Kind.DEFRAG, "all", new Operation.Defrag(true));
    assertMeans(Kind.RECOVER, "n1", new Operation.Recover("n1"));
    assertMeans(Kind.RESTORE, "4@12", new Operation.Restore("4@12"));
    assertMeans(Kind.TAKEOVER, "", new Operation.Failover(false));
    assertMeans(Kind.TAKEOVER, "force", new Operation.Failover(true));
    assertMeans(
        Kind.UNDELETE,
        "--prefix=/a%20--all%2520\n --at=10m --overwrite",
        new Operation.Undelete("", "/a --all%20\n", "", "", false, "10m", true, ""));
    assertMeans(Kind.FOLLOW, "file:///b", new Operation.Follow(Optional.of("file:///b")));
  }

  private static void assertMeans(Kind kind, String subject, Operation.Intent intent)
      throws E2dException {
    Operation operation = Operation.of(kind, subject, "");
    assertEquals(intent, operation.intent());
    assertEquals(operation, intent.operation());
  }

  @Test
  void eachKindHasAnIntentOfItsOwn() throws E2dException {
    for (Kind kind : Kind.values()) {
      assertEquals(kind, Operation.of(kind, "", "").intent().operation().kind());
    }
  }

  @Test
  void refusesASubjectThatTheKindCannotHave() {
    for (Kind kind : List.of(Kind.DEFRAG, Kind.UPGRADE, Kind.UNDELETE)) {
      E2dException e = assertThrows(E2dException.class, Operation.of(kind, "n2", "")::intent);
      assertEquals(ErrorCode.PRECONDITION_FAILED, e.code());
    }
  }

  @Test
  void aConfirmationChangesNothingElse() {
    assertEquals(
        new Operation(Kind.REMOVE, "n2", "7e1", true),
        new Operation(Kind.REMOVE, "n2", "", true).confirmed("7e1"));
  }
}
