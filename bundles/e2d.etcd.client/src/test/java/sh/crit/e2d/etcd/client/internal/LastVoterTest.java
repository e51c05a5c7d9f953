package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.testkit.etcd.Etcdctl;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** The last remaining member serves again after a power failure at any time. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class LastVoterTest {
  private static final Duration TIME = Duration.ofSeconds(15);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path dir;
  private final EtcdClient client = new EtcdClient(new PemFiles("", "", ""));
  private RealEtcd a;
  private RealEtcd b;

  @BeforeEach
  void startTwo() {
    a = new RealEtcd("a", dir, "http");
    b = new RealEtcd("b", dir, "http");
    a.start("new", listedMembers());
    b.start("new", listedMembers());
    a.awaitServing();
  }

  @AfterEach
  void endProcesses() {
    client.close();
    a.kill();
    b.kill();
  }

  private String listedMembers() {
    return a.initialMember() + "," + b.initialMember();
  }

  private boolean isRemoved(Member member) throws E2dException {
    try {
      client.cluster().remove(List.of(a.clientUrl), member.id(), TIME);
      return true;
    } catch (E2dException e) {
      if (e.code() == ErrorCode.REFUSED_FOR_NOW) {
        return false;
      }
      throw e;
    }
  }

  private boolean isRemovedByEtcdctl(Member member) throws Exception {
    try {
      Etcdctl.run(a.clientUrl, "member", "remove", HexId.format(member.id()));
      return true;
    } catch (AssertionError e) {
      assertTrue(e.getMessage().contains("unhealthy cluster"), e.getMessage());
      return false;
    }
  }

  /** If the removed member was the leader, the other one must become leader first. */
  private boolean isSettled() throws E2dException {
    try {
      client.cluster().settle(a.clientUrl, TIME);
      return true;
    } catch (E2dException e) {
      if (e.code() == ErrorCode.NO_QUORUM) {
        return false;
      }
      throw e;
    }
  }

  private Member other() throws E2dException {
    return client.cluster().read(List.of(a.clientUrl), TIME).members().stream()
        .filter(member -> member.name().equals("b"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aRemovalSurvivesAPowerFailure() throws Exception {
    Member gone = other();
    await().atMost(PATIENCE).until(() -> isRemoved(gone));

    servesAloneAfterAPowerFailure();
  }

  @Test
  void aForeignRemovalSurvivesOnceItIsCommitted() throws Exception {
    Member gone = other();
    await().atMost(PATIENCE).until(() -> isRemovedByEtcdctl(gone));
    await().atMost(PATIENCE).until(this::isSettled);

    servesAloneAfterAPowerFailure();
  }

  private void servesAloneAfterAPowerFailure() throws Exception {
    a.kill();
    b.kill();
    a.start("existing", listedMembers());

    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> client.cluster().read(List.of(a.clientUrl), TIME).voters() == 1);
    assertEquals(1, client.cluster().read(List.of(a.clientUrl), TIME).members().size());
  }
}
