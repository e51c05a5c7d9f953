package sh.crit.e2d.snapshot.internal.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdChanges;
import sh.crit.e2d.spi.etcd.KnownLeases;

/** Locks are told from data that only expires. */
class UnrenewedLeasesTest {
  private static final long OLDEST = 4500;
  private static final long FINGERPRINT = 11;

  private static Optional<List<Bytes>> keys(long lease) {
    return Optional.of(
        List.of(Bytes.of(lease == OLDEST ? "lock/" + Long.toHexString(lease) : "data")));
  }

  @Test
  void aLockIsFoundBehindThousandsOfYoungerLeases() throws Exception {
    EtcdChanges changes =
        (EtcdChanges)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EtcdChanges.class},
                (self, method, arguments) ->
                    method.getName().equals("leasedKeys")
                        ? keys((long) arguments[1])
                        : FINGERPRINT);
    FakeEtcd etcd = new FakeEtcd();
    Map<Long, Long> prints =
        new UnrenewedLeases(changes, new OwnMember(etcd, etcd, "http://n1", () -> "n1"))
            .look(LongStream.rangeClosed(1, OLDEST).boxed().toList());
    assertEquals(FINGERPRINT, prints.get(OLDEST));
    assertEquals(KnownLeases.ANY_KEYS, prints.get(1L));
  }
}
