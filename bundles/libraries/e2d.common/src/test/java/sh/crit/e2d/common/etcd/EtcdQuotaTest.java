package sh.crit.e2d.common.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class EtcdQuotaTest {
  @Test
  void numbersAreReadAsEtcdReadsThem() {
    assertEquals(8L << 30, EtcdQuota.of("8589934592"));
    assertEquals(8L << 30, EtcdQuota.of("8_589_934_592"));
    assertEquals(8L << 30, EtcdQuota.of("0x2_0000_0000"));
    assertEquals(Long.MAX_VALUE, EtcdQuota.of("-1"));
    for (String standard : new String[] {"", "0", "8GB", "_1"}) {
      assertEquals(2L << 30, EtcdQuota.of(standard), standard);
    }
  }
}
