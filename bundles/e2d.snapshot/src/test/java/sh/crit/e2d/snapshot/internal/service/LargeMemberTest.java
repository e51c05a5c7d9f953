package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;

/** A member applies no write while it hashes its database. */
class LargeMemberTest {
  private long bytes;

  private final FakeEtcd etcd =
      new FakeEtcd() {
        @Override
        public MemberStatus status(String endpoint, Duration deadline) {
          return new MemberStatus(
              clusterId, 1, 1, term, 40, revision, bytes, false, version, List.of(), "", "", bytes,
              0, 40);
        }
      };

  @Test
  void onlyASmallDatabaseIsHashed() {
    OwnMember member = new OwnMember(etcd, etcd, () -> FakeEtcd.ENDPOINT, () -> "n1");
    bytes = 500 << 20;
    assertEquals(Optional.empty(), member.proof(etcd.revision));
    assertEquals(0, etcd.proofs);

    bytes = 20 << 20;
    assertTrue(member.proof(etcd.revision).isPresent());
  }
}
